---
# The end of every rollout. It releases the lock, notifies people, and fails the run if any host has `rollout_problems`.
# With rollout_outlived the lock stays, as something that the run began may outlive it.
- name: Record the releases that passed in clusters
  hosts: "{{ lookup('novacorrente.platform.rollout', 'remote') | join(',') or 'nobody' }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Record the release set that passed in the cluster
      novacorrente.platform.kubernetes_release: {state: proven, tier: "{{ item }}", set: "{{ rollout.back_to | default(rollout.run, true) }}"}
      loop: "{{ lookup('novacorrente.platform.rollout', 'passed_in_clusters') }}"
      # The lock has to be released. The next run asks the final gate again, and records the release.
      ignore_errors: true  # noqa ignore-errors

- name: Close the rollout
  hosts: "{{ lookup('novacorrente.platform.rollout', 'closing') }}"
  gather_facts: false
  become: true
  # open.yml has taken the lock, whichever tags were asked for.
  tags: [always]
  vars:
    close_root: "{{ platform_root | default('/srv/platform') }}"
    close_escrow: "{{ groups['backup'] | default([]) | map('extract', hostvars, 'backup_escrow_recipient') | select('defined') | first | default('') }}"
    close_keeps_records: "{{ close_escrow | length > 0 and lookup('novacorrente.platform.rollout', 'worked') }}"
  tasks:
    # Only after the last tier has passed, as a rollback leads to what is recorded here.
    - name: Record the release set that passed
      novacorrente.platform.rollout_step: {do: finish, root: "{{ close_root }}"}
      register: rollout_journal

    - name: Keep the records of what was changed in escrow
      when: close_keeps_records
      ignore_unreachable: true
      block:
        - name: Read the releases and the journals of the hosts
          ansible.builtin.raw: >-
            cd {{ close_root | quote }} && tar -cz journal/journal.jsonl */current */proven.json */releases/*/.record
            */releases/*/compose.yml 2>/dev/null | base64 --wrap=0
          register: rollout_records
          when: inventory_hostname in lookup('novacorrente.platform.rollout', 'concerned')
          changed_when: false
          failed_when: false
          no_log: "{{ platform_secure_logging | default(true) }}"

        - name: Keep the records with the backups
          ansible.builtin.include_role: {name: novacorrente.platform.backup, tasks_from: records.yml, rolespec_validate: false}
          when: inventory_hostname in groups['backup']
      rescue:
        - name: Go on without the records
          ansible.builtin.debug: {msg: The records of this rollout are not in escrow. The next one brings them there.}

    - name: Close the rollout
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: close.yml, rolespec_validate: false}
      run_once: true
