---
- name: "Run a step of the major upgrade: {{ __postgresql_step }}"
  novacorrente.platform._postgresql_upgrade:
    step: "{{ __postgresql_step }}"
    cluster: "{{ __postgresql_cluster }}"
    member: "{{ inventory_hostname }}"
    version: "{{ __postgresql_upgrade.version }}"
    timeout: "{{ __postgresql_upgrade.timeout }}"
    image: "{{ postgresql_image }}"
    root: "{{ platform_root }}"
    pause_timeout: "{{ postgresql_pause_timeout }}"
  register: __postgresql_upgraded
  no_log: "{{ platform_secure_logging }}"

- name: Show what the step has changed
  ansible.builtin.debug:
    msg: "{{ __postgresql_upgraded.changes }}"
  when: __postgresql_upgraded.changes | default([]) | length > 0
