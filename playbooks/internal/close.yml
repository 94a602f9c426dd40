---
# The end of every rollout: what is temporary ends, people are told, the lock is released, and a run in which anything went wrong fails.
# In: rollout_outlived, where something that the run began may outlive it. The lock stays then.
- name: Close the rollout
  hosts: all
  gather_facts: false
  become: true
  # Whatever part of a playbook was asked for, playbooks/internal/open.yml has taken the lock.
  tags: [always]
  vars:
    rollout_problems_found: "{{ groups['all'] | map('extract', hostvars, 'rollout_problems') | select('defined') | flatten
      + (rollout.plan | default({})).refused | default([]) + (rollout.plan | default({})).left | default([]) }}"
    rollout_ends: "{{ groups['all'] | map('extract', hostvars, 'rollout_outcomes') | select('defined') | map('dict2items') | flatten
      | map(attribute='value') | unique }}"
    rollout_taken_back: "{{ 'back' in rollout_ends }}"
    rollout_worked: "{{ (rollout.plan | default({'tiers': {}})).tiers.values() | map('dict2items') | flatten | selectattr('key', 'in', ['new', 'roll'])
      | map(attribute='value') | flatten }}"
    close_escrow: "{{ groups['backup'] | default([]) | map('extract', hostvars, 'backup_escrow_recipient') | select('defined') | first | default('') }}"
    close_keeps_records: "{{ rollout_ends | length > 0 and close_escrow | length > 0 }}"
  tasks:
    # Not before the last tier has passed: what is written down is what a failure leads back to. A host that was lost says nothing against what passed.
    - name: Write down the release set that passed
      novacorrente.platform.release:
        state: proven
        tier: "{{ item }}"
        root: "{{ platform_root | default('/srv/platform') }}"
        # The way back leads to a set that has its name.
        set: "{{ rollout.back_to | default(rollout.run, true) }}"
      loop: "{{ [] if 'back' in rollout_ends or 'failed' in rollout_ends else rollout_passed | default([]) }}"
      ignore_unreachable: true

    # By the shell, as an execution of the module costs each host a second. What is older than the rollout is left out later.
    - name: Read what the hosts wrote down
      ansible.builtin.raw: "cat {{ __close_journal | quote }}.1 {{ __close_journal | quote }} 2>/dev/null | tail -n 1000"
      register: rollout_journal
      # Members that changed, and the edge, which drains them.
      when: rollout.watched | default(false) and ('edge' in group_names or inventory_hostname in rollout_worked)
      changed_when: false
      ignore_unreachable: true
      failed_when: false
      vars:
        # It is put aside when it is large, and that may be during a rollout.
        __close_journal: "{{ platform_root | default('/srv/platform') }}/journal/journal.jsonl"

    - name: Keep the records of what was changed in escrow
      when: close_keeps_records
      ignore_unreachable: true
      block:
        # What is missing on a host is left out.
        - name: Read the releases and the journals of the hosts
          ansible.builtin.raw: >-
            cd {{ platform_root | default('/srv/platform') | quote }} && tar -cz journal/journal.jsonl */current */proven.json */releases/*/.record
            */releases/*/compose.yml 2>/dev/null | base64 --wrap=0
          register: rollout_records
          changed_when: false
          failed_when: false
          no_log: "{{ platform_secure_logging | default(true) }}"

        - name: Keep them with the backups
          ansible.builtin.include_role:
            name: novacorrente.platform.backup
            tasks_from: records.yml
            rolespec_validate: false
          when: "'backup' in group_names"
      rescue:
        - name: Go on without them
          ansible.builtin.debug:
            msg: The records of this rollout are not in escrow. The next one brings them there.

    - name: Close the rollout
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: close.yml
        rolespec_validate: false
      run_once: true
