---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the contract phase of the example API's migrations, which removes data that only older releases need. No rollback to those releases is possible after it.
#   ansible-playbook playbooks/contract.yml -i inventories/prod -e contract_confirm=<platform_name>
# The run is refused while a member runs a release that needs the data, with `--limit`, and without a backup that `restore_drill.yml` has verified.
#
# Options:
# - `contract_confirm` (required): the value of `platform_name`.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Refuse a platform without the example API
  hosts: "{{ lookup('novacorrente.platform._hosts', 'none' if groups['api'] | default([]) else 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse a platform without the example API
      ansible.builtin.fail: {msg: "Nothing was changed. This playbook is about the example API, and the group api has no hosts."}
      run_once: true

- name: Check what is asked for
  hosts: api:neo4j
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Demand the confirmation, and all members
      ansible.builtin.assert:
        that:
          - contract_confirm | default('') == platform_name | default('novacorrente')
          - (groups['api'] + groups['neo4j'] | default([])) | difference(ansible_play_hosts_all) == []
        fail_msg: >-
          Nothing was changed. No rollback to older releases of the API is possible after this; say that you want it by
          -e contract_confirm={{ platform_name | default('novacorrente') }}, and do not use --limit, as all members are asked what they run.
        quiet: true
      run_once: true

    - name: Demand a verified backup
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: backed_up.yml}
      vars: {backup_of: mongodb}
      run_once: true

- name: Take the lock of the platform
  import_playbook: internal/open.yml

# From here on a refusal is told at the end, where the lock is released.
- name: Ask the members which release they run
  hosts: api:neo4j
  gather_facts: false
  become: true
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    - name: Ask the member which release it runs
      block:
        # The appliers beside Neo4j run from the API's image.
        - name: Find the containers of the API and of the applier
          ansible.builtin.command:
            argv:
              - docker
              - ps
              - --quiet
              - --filter=label=com.docker.compose.oneoff=False
              - --filter=label=novacorrente.tier={{ item }}
              - --filter=label=com.docker.compose.service=app
          loop: [api, applier]
          register: contract_containers
          check_mode: false
          changed_when: false

        - name: Demand that the API runs on each of its hosts
          ansible.builtin.assert:
            that: >-
              'api' not in group_names or contract_containers.results[0].stdout_lines | length > 0
              or lookup('novacorrente.platform._catalog').api.remote | default(none) is not none
            fail_msg: The API does not run, so it cannot be asked which release it would come back with.
            quiet: true

        - name: Ask each for its schema
          ansible.builtin.command:
            argv: [docker, exec, "{{ item }}", python3, -m, app.migrations, release]
          loop: "{{ contract_containers.results | map(attribute='stdout_lines') | flatten }}"
          register: contract_releases
          check_mode: false
          changed_when: false
          failed_when: contract_releases.rc != 0 and 'No module named app.migrations' not in contract_releases.stderr

        - name: Note its schemas
          ansible.builtin.set_fact:
            # A release from before there were migrations has schema 1.
            contract_schemas: "{{ contract_releases.results | selectattr('rc', 'eq', 0) | map(attribute='stdout') | map('from_json') | map(attribute='schema')
              + [1] * contract_releases.results | selectattr('rc') | length }}"
      rescue:
        - name: Note why it did not tell
          ansible.builtin.set_fact:
            rollout_problems: ["{{ inventory_hostname }}: {{ __rollout_cause }}"]

- name: Contract
  hosts: api
  gather_facts: false
  become: true
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    # Once: who is the first is another one after a member was lost.
    - name: Choose who does it
      ansible.builtin.set_fact:
        contract_speaker: "{{ ansible_play_hosts | first }}"
      run_once: true

    - name: Take away what only older releases need
      when: inventory_hostname == contract_speaker
      vars:
        contract_asked: "{{ groups['api'] + groups['neo4j'] | default([]) }}"
        contract_told: "{{ hostvars | dict2items | selectattr('value.contract_schemas', 'defined') | map(attribute='key') }}"
        contract_silent: "{{ contract_asked | unique | reject('in', contract_told) }}"
        contract_running: "{{ contract_asked | map('extract', hostvars, 'contract_schemas') | flatten }}"
        contract_in_cluster: "{{ lookup('novacorrente.platform._catalog').api.remote | default(none) is not none }}"
        contract_answer: "{{ (contract_done.stdout | from_json).msg if contract_done.stdout.startswith('{') else contract_done.stderr }}"
      block:
        - name: Demand that all members have told their release
          ansible.builtin.assert:
            that: contract_silent | length == 0
            fail_msg: "Nothing was changed. It is not known which release runs on {{ contract_silent | join(', ') }}."
            quiet: true

        - name: Take it away by a Job of the release that all pods run
          when: contract_in_cluster
          module_defaults:
            novacorrente.platform.kubernetes_gate: {phase: final}
          vars:
            tier: api
            contract_script: >-
              exec python3 -m app.migrations contract --running {{ contract_running | join(' ') }}
              "$(python3 -c 'import app.migrations; print(app.migrations.SCHEMA)')"
          block:
            - name: Wait until no pod has an older release
              ansible.builtin.include_role:
                {name: novacorrente.platform.app_kubernetes, tasks_from: gate.yml, rolespec_validate: false}

            - name: Run the Job
              novacorrente.platform._kubernetes_release:
                {state: command, tier: api, argv: [sh, -c, "{{ contract_script }}"]}

        - name: Take away what only older releases need
          when: not contract_in_cluster
          ansible.builtin.command:
            argv: >-
              {{ ['docker', 'exec', contract_containers.results[0].stdout_lines[0]]
                 + ['/.platform/busybox', 'sh', '/.platform/launch.sh']
                 + ['python3', '-m', 'app.migrations', 'contract', '--running']
                 + contract_running }}
          register: contract_done
          changed_when: contract_done.rc == 0 and (contract_done.stdout | from_json).ran | length > 0
          failed_when: false

        - name: Say what was done
          ansible.builtin.assert:
            that: contract_done.rc == 0
            success_msg: "{{ contract_answer }}"
            fail_msg: "{{ contract_answer }}"
          when: contract_done is not skipped
      rescue:
        - name: Note why nothing was taken away
          ansible.builtin.set_fact:
            rollout_problems: "{{ rollout_problems | default([]) + [__rollout_cause] }}"

    - name: Notice that it was lost
      ansible.builtin.set_fact:
        rollout_problems: ["{{ contract_speaker }} cannot be reached any more. Whether anything was taken away is not known; run this again."]
      when: contract_speaker not in ansible_play_hosts

- name: Report and release the lock
  import_playbook: internal/close.yml
