---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gives grow.yml the host and the drive of the single node, if it still has its release, and the record of a recovery.
- name: Refuse options and groups that do not fit
  ansible.builtin.assert:
    that: item.holds
    fail_msg: Nothing was changed. {{ item.otherwise }}
    quiet: true
  loop_control: {label: ""}
  run_once: true
  loop:
    - holds: "{{ groups['minio'] | default([]) | length > 1 }}"
      otherwise: >-
        The group minio has {{ groups['minio'] | default([]) | join or 'no host' }}.
        Accepted is the host of the single node together with the new hosts.
    - holds: "{{ groups['backup'] | default([]) | length > 0 }}"
      otherwise: The group backup has no host. The objects move through a backup, so add one and deploy that first.
    - holds: "{{ restore_confirm | default('') == platform_name }}"
      otherwise: >-
        restore_confirm is '{{ restore_confirm | default('') }}'. The applications that use S3 are stopped meanwhile.
        Confirm that with -e restore_confirm={{ platform_name }}.
    - holds: "{{ not (restore_tier | default('') or restore_to | default('') or restore_only | default('')) }}"
      otherwise: restore_tier, restore_to and restore_only are not accepted, since all present objects move.
    - holds: "{{ not ansible_check_mode }}"
      otherwise: This playbook has no dry run. It tests a restore before anything stops.

# The new hosts may have no Python yet.
- name: Find the members and the single drive
  ansible.builtin.raw: >-
    ls -d {{ platform_root | quote }}/*/current 2>/dev/null;
    sed 's/^/drive=/' {{ platform_root | quote }}/minio/current/single-drive 2>/dev/null || true
  register: __minio_found
  changed_when: false

- name: Read what an earlier run has left to do
  ansible.builtin.slurp:
    src: "{{ backup_home }}/recovery.json"
  delegate_to: "{{ groups['backup'][0] }}"
  run_once: true
  register: __minio_record
  failed_when: false

- name: Note what was found
  ansible.builtin.set_fact:
    __minio_tiers: "{{ __minio_found.stdout | regex_findall('([^/]+)/current') }}"
    __minio_old_drive: "{{ __minio_found.stdout | regex_findall('drive=(.+)') | join | trim }}"
    __minio_recovery: "{{ __minio_record.content | default('e30=') | b64decode | from_json }}"

- name: Note the host of the single node
  ansible.builtin.set_fact:
    __minio_old_host: >-
      {{ groups['minio'] | map('extract', hostvars) | selectattr('__minio_old_drive')
         | map(attribute='inventory_hostname') | first | default('') }}
  run_once: true

- name: Refuse a platform that cannot grow
  ansible.builtin.assert:
    that: item.holds
    fail_msg: Nothing was changed. {{ item.otherwise }}
    quiet: true
  loop_control: {label: ""}
  run_once: true
  loop:
    - holds: "{{ __minio_old_host != '' or 'minio' in __minio_recovery }}"
      otherwise: No host of the group minio runs a single node with one drive. Only such a node grows this way.
    - holds: "{{ __minio_empty | length == 0 }}"
      otherwise: >-
        The inventory also has new hosts for {{ __minio_empty | join(', ') }}.
        Deploy that first, with one host in the group minio.
    - holds: "{{ __minio_drive is not match(platform_root | regex_escape ~ '/minio/(?!data)') }}"
      otherwise: >-
        The drive {{ __minio_drive }} would be removed with the node's releases.
        Accepted in {{ platform_root }}/minio is a name that begins with data.
  vars:
    __minio_drive: "{{ hostvars[__minio_old_host]['__minio_old_drive'] if __minio_old_host else '' }}"
    __minio_running: >-
      {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__minio_tiers'))) }}
    __minio_empty: >-
      {{ lookup('novacorrente.platform._backups', 'recovery', tiers=['minio'], running=__minio_running, before={})
         | dict2items | selectattr('value', 'none') | map(attribute='key') | reject('eq', 'minio') | list }}
