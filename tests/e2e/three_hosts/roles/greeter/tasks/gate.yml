---
- name: Ask the gate of the greeter
  novacorrente.platform.http_gate:
    members: "{{ groups['greeter'] | novacorrente.platform.members(hostvars, 8700) }}"
    path: /
    ca_file: "{{ platform_root }}/greeter/live/tls/ca.crt"
  register: greeter_gate
