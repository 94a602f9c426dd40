---
# Members are equal when their digests are, at the same number. Under load they are seldom at the same one, so all are held for a moment.
- name: Hold the members where they are
  ansible.builtin.command:
    argv: "{{ __neo4j_ask_applier + ['--hold', neo4j_rebuild_hold | default(120) | string] }}"
  register: __neo4j_held
  loop: "{{ [inventory_hostname] + __neo4j_others }}"
  delegate_to: "{{ item }}"
  changed_when: false

- name: Read the digests at the number of the newest
  ansible.builtin.command:
    argv: "{{ __neo4j_ask_applier + ['--checksum', '--at', __neo4j_number | string] }}"
  register: __neo4j_digests
  loop: "{{ [inventory_hostname] + __neo4j_others }}"
  delegate_to: "{{ item }}"
  changed_when: false
  vars:
    __neo4j_number: "{{ __neo4j_held.results | map(attribute='stdout') | map('from_json') | map(attribute='applied') | max }}"
