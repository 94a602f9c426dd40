---
# Compares the rebuilt member with the others that follow the outbox. After a restore they may need a rebuild too.
- name: Ask whether the other members follow the outbox
  ansible.builtin.command:
    argv: "{{ __neo4j_ask_applier + ['--lag'] }}"
  register: __neo4j_lags
  loop: "{{ __neo4j_others | sort }}"
  delegate_to: "{{ item }}"
  changed_when: false
  failed_when: false
  ignore_unreachable: true

# Members are equal when their digests are, at the same number. Under load they are seldom at the same one, so all are held for a moment.
- name: Hold the members where they are
  ansible.builtin.command:
    argv: "{{ __neo4j_ask_applier + ['--hold', neo4j_rebuild_hold | default(120) | string] }}"
  register: __neo4j_held
  loop: "{{ [inventory_hostname] + __neo4j_following }}"
  delegate_to: "{{ item }}"
  changed_when: false
  failed_when: __neo4j_held.rc != 0 and item == inventory_hostname
  vars:
    # One that is ahead of the outbox has diverged, though its applier may not have marked it yet.
    __neo4j_following: >-
      {%- set found = [] -%}
      {%- for each in __neo4j_lags.results if each.rc | default(1) == 0 and (each.stdout | from_json).lag >= 0 -%}
      {%- set _ = found.append(each.item) -%}
      {%- endfor -%}
      {{ found }}

- name: Read the digests at the number of the newest
  ansible.builtin.command:
    argv: "{{ __neo4j_ask_applier + ['--checksum', '--at', __neo4j_number | string] }}"
  register: __neo4j_digests
  loop: "{{ __neo4j_holding | map(attribute='item') }}"
  delegate_to: "{{ item }}"
  changed_when: false
  failed_when: __neo4j_digests.rc != 0 and item == inventory_hostname
  vars:
    __neo4j_holding: "{{ __neo4j_held.results | selectattr('rc', 'eq', 0) }}"
    __neo4j_number: "{{ __neo4j_holding | map(attribute='stdout') | map('from_json') | map(attribute='applied') | max }}"

- name: Evaluate the digests
  vars:
    __neo4j_read: "{{ __neo4j_digests.results | selectattr('rc', 'eq', 0) }}"
    __neo4j_off: "{{ __neo4j_lags.results | selectattr('unreachable', 'defined') | map(attribute='item') }}"
  block:
    - name: Stop where they differ
      ansible.builtin.assert:
        that: __neo4j_read | map(attribute='stdout') | map('from_json') | unique | length == 1
        fail_msg: >-
          {{ __neo4j_read | map(attribute='item') | join(', ') }} differ at the same number:
          {{ __neo4j_read | map(attribute='stdout') | join(', ') }}. One of them is damaged. The data from before is kept in {{ __neo4j_aside }}.
        quiet: true

    - name: Name the members that were not compared
      ansible.builtin.debug:
        msg: >-
          WARNING: {{ inventory_hostname }} is rebuilt, but was not compared with {{ item }}.
          {{ item ~ ' cannot be reached.' if item in __neo4j_off else 'The applier there does not follow the outbox. Rebuild that member too:
          ansible-playbook playbooks/neo4j_rebuild.yml -e neo4j_rebuild_member=' ~ item }}
      loop: "{{ __neo4j_others | difference(__neo4j_read | map(attribute='item')) | sort }}"
