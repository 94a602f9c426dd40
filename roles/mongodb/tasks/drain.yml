---
# Before a member is stopped: another one becomes the primary. Nothing is to be given back after it.
- name: Step down the primary
  novacorrente.platform.mongodb_step_down:
    member: "{{ inventory_hostname }}"
    members: "{{ groups['mongodb'] | novacorrente.platform.members(hostvars, 27017) }}"
    ca_file: "{{ mongodb_root }}/live/tls/ca.crt"
    key_file: "{{ mongodb_root }}/current/secrets/keyfile"
    root: "{{ platform_root }}"
  register: mongodb_drain
