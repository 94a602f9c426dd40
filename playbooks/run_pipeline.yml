---
# SPDX-License-Identifier: GPL-3.0-or-later
# Queues a run of the example's pipeline through the API, and waits for its result. With MongoDB, it then creates the example's insights.
#   ansible-playbook playbooks/run_pipeline.yml -i inventories/prod
# Options:
# - `run_tables`: a list of tables, such as `-e run_tables='["weather"]'`. Default: all.
# - `run_timeout`: how many times to poll for the result, a second apart. Default: 300.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Run the pipeline
  hosts: api
  gather_facts: false
  become: false
  vars:
    run_tables: []
    run_url: >-
      https://{{ platform_vip if platform_vip is defined else lookup('novacorrente.platform._hosts', 'site address') }}
    run_timeout: 300
  tasks:
    - name: Run it once for the platform
      run_once: true
      delegate_to: localhost
      vars:
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        ansible_become: false
      block:
        - name: Wait until the API is ready
          ansible.builtin.uri:
            url: "{{ run_url }}/api/v1/tables"
            ca_path: "{{ platform_pki_dir | default(lookup('novacorrente.platform.state', 'pki')) }}/ca.crt"
            use_proxy: false
            status_code: [200, 401]
          register: run_ready
          until: run_ready is succeeded
          retries: 60
          delay: 1

        - name: Log in
          ansible.builtin.uri:
            url: "{{ run_url }}/api/v1/auth/token"
            method: POST
            body_format: json
            body:
              username: admin
              password: "{{ api_admin_password }}"
            ca_path: "{{ platform_pki_dir | default(lookup('novacorrente.platform.state', 'pki')) }}/ca.crt"
            use_proxy: false
          register: run_login
          no_log: true

        - name: Queue the run
          ansible.builtin.uri:
            url: "{{ run_url }}/api/v1/runs"
            method: POST
            body_format: json
            body: "{{ {'tables': run_tables | from_json if run_tables is string else run_tables} if run_tables else {} }}"
            status_code: 202
            headers:
              Authorization: "Bearer {{ run_login.json.access_token }}"
            ca_path: "{{ platform_pki_dir | default(lookup('novacorrente.platform.state', 'pki')) }}/ca.crt"
            use_proxy: false
          register: run_queued
          no_log: true
          changed_when: true

        - name: Wait for its end
          ansible.builtin.uri:
            url: "{{ run_url }}/api/v1/runs?limit=50"
            headers:
              Authorization: "Bearer {{ run_login.json.access_token }}"
            ca_path: "{{ platform_pki_dir | default(lookup('novacorrente.platform.state', 'pki')) }}/ca.crt"
            use_proxy: false
          register: run_state
          until: >-
            (run_state.json | default({})).runs | default([]) | selectattr('run_id', 'eq', run_queued.json.run_id)
            | selectattr('status', 'in', ['succeeded', 'failed']) | list | length > 0
          retries: "{{ run_timeout }}"
          delay: 1
          no_log: true

        - name: Add the run to the job's artifacts
          ansible.builtin.import_tasks: internal/tasks/job_report.yml
          vars:
            job_report:
              pipeline: "{{ run_state.json.runs | selectattr('run_id', 'eq', run_queued.json.run_id) | first }}"

        - name: Say how it went
          ansible.builtin.assert:
            that: run_result.status != 'failed'
            fail_msg: "Run {{ run_result.run_id }} failed: {{ run_result.error }}"
            success_msg: "Run {{ run_result.run_id }} {{ run_result.status }}."
          vars:
            run_result: "{{ run_state.json.runs | selectattr('run_id', 'eq', run_queued.json.run_id) | first }}"

- name: Make insights of the tables
  hosts: api
  gather_facts: false
  become: true
  vars:
    run_in_cluster: "{{ lookup('novacorrente.platform._catalog').api.remote | default(none) is not none }}"
  tasks:
    # Once for the platform. What is there already stays as it is.
    - name: Write an insight of each table and month, and link them
      ansible.builtin.command:
        # There Compose finds the project of the slot in use.
        chdir: "{{ platform_root | default('/srv/platform') }}/api/current"
        cmd: docker compose exec -T app /.platform/busybox sh /.platform/launch.sh python3 -m app.seed
      register: run_seed
      changed_when: true
      run_once: true
      when: groups['mongodb'] | default([]) | length > 0 and not run_in_cluster

    - name: Write them by a Job in the cluster
      novacorrente.platform._kubernetes_release: {state: command, tier: api, argv: [python3, -m, app.seed]}
      run_once: true
      when: groups['mongodb'] | default([]) | length > 0 and run_in_cluster
