---
# SPDX-License-Identifier: GPL-3.0-or-later
# Raises MongoDB's feature compatibility version after an upgrade to the next series. No rollback to the older series is possible after it.
#   ansible-playbook playbooks/mongodb_finalize.yml -i inventories/prod -e mongodb_finalize_confirm=<platform_name>
# The run is refused unless:
# - all members run the series in `mongodb_version`, and the gate passes;
# - the burn-in time has passed since the last rollout of MongoDB;
# - `restore_drill.yml` has verified a recent backup (`backup_max_age`).
#
# Options:
# - `mongodb_finalize_confirm` (required): the value of `platform_name`.
# - `mongodb_finalize_burn_in`: the burn-in time in seconds. Default: 604800 (7 days).
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check what is asked for
  hosts: mongodb
  gather_facts: false
  any_errors_fatal: true
  vars: &finalize
    # Empty is not given, and not 0.
    finalize_burn_in: "{{ mongodb_finalize_burn_in | default('') | string or 604800 }}"
    finalize_name: "{{ platform_name | default('novacorrente') }}"
    finalize_now: "{{ now().timestamp() | int }}"
  tasks:
    - name: Demand the confirmation, and all members
      ansible.builtin.assert:
        that:
          - mongodb_finalize_confirm | default('') == finalize_name
          - groups['mongodb'] | difference(ansible_play_hosts_all) == []
        fail_msg: >-
          Nothing was changed. Servers of the series before cannot start on the data after this. It needs the confirmation
          -e mongodb_finalize_confirm={{ finalize_name }}, and all members (no --limit).
        quiet: true
      run_once: true

    - name: Demand a verified backup
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: backed_up.yml}
      vars: {backup_of: mongodb}
      run_once: true

- name: Take the lock of the platform
  import_playbook: internal/open.yml

# From here on a refusal is told at the end, where the lock is released.
- name: Read the journals
  hosts: mongodb
  gather_facts: false
  become: true
  tasks:
    - name: Read the member's journal
      novacorrente.platform._journal:
        root: "{{ platform_root | default('/srv/platform') }}"
      register: finalize_journal
      ignore_errors: true
      ignore_unreachable: true

- name: Finalize the upgrade of MongoDB
  hosts: mongodb
  gather_facts: false
  become: true
  module_defaults:
    group/novacorrente.platform.gates:
      phase: preflight
      wait: false
  vars: *finalize
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    # Once: who is the first is another one after a member was lost.
    - name: Choose who speaks for the cluster
      ansible.builtin.set_fact:
        finalize_speaker: "{{ ansible_play_hosts | first }}"
      run_once: true

    - name: Finalize the upgrade
      when: inventory_hostname == finalize_speaker
      block:
        - name: Require the burn-in time since the upgrade
          ansible.builtin.assert:
            that: >-
              finalize_burn_in | int == 0
              or (finalize_since | int > 0 and finalize_now | int - finalize_since | int >= finalize_burn_in | int)
            fail_msg: >-
              Nothing was changed. The release of MongoDB must have been in use for {{ finalize_burn_in }} s; on {{ item }} it passed its final gate
              {{ (finalize_now | int - finalize_since | int) ~ ' s ago' if finalize_since | int else 'at no time that is written down' }}.
              To do without: -e mongodb_finalize_burn_in=0.
            quiet: true
          loop: "{{ groups['mongodb'] }}"
          vars:
            # A run that changes nothing proves the same release again, so it is its first time that counts.
            finalize_since: |-
              {%- set last = namespace(release='', time=0) -%}
              {%- for event in hostvars[item].finalize_journal.events | default([]) if event.event == 'proven' and event.tier == 'mongodb' -%}
              {%- if event.release != last.release -%}
              {%- set last.release = event.release -%}{%- set last.time = event.time | int -%}
              {%- endif -%}
              {%- endfor -%}
              {{ last.time }}

        - name: Ask the gate of the cluster
          ansible.builtin.include_role:
            name: novacorrente.platform.mongodb
            tasks_from: gate.yml
            rolespec_validate: false

        - name: Set the feature compatibility version
          ansible.builtin.include_role:
            name: novacorrente.platform.mongodb
            tasks_from: finalize.yml
            rolespec_validate: false
      rescue:
        - name: Note why it was not finalized
          ansible.builtin.set_fact:
            rollout_problems: ["{{ __rollout_cause }}"]

    - name: Notice that the speaker was lost
      ansible.builtin.set_fact:
        rollout_problems: ["{{ finalize_speaker }} cannot be reached any more. Whether the upgrade was finalized is not known; run this again."]
      when: finalize_speaker not in ansible_play_hosts

- name: Report and release the lock
  import_playbook: internal/close.yml
