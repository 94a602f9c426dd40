---
- name: Create the objects in AWX
  module_defaults:
    group/awx.awx.controller:
      controller_host: "{{ __awx.url }}"
      controller_oauthtoken: "{{ awx_token }}"
      validate_certs: "{{ awx_validate_certs }}"
      request_timeout: 60
  block:
    - name: Create the credentials
      awx.awx.credential:
        name: "{{ item.name }}"
        credential_type: "{{ item.credential_type }}"
        inputs: "{{ item.inputs }}"
        organization: "{{ awx_organization }}"
        update_secrets: "{{ awx_update_secrets }}"
      loop: "{{ __awx.credentials }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_credentials
      no_log: "{{ __awx_no_log }}"
      ignore_errors: true

    # The module reports a change whenever a notification has a password, so it runs only for those that differ.
    - name: Create the notifications
      awx.awx.notification_template:
        name: "{{ item.name }}"
        notification_type: "{{ item.notification_type }}"
        notification_configuration: "{{ item.notification_configuration }}"
        organization: "{{ awx_organization }}"
      loop: "{{ __awx.notifications }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_notifications
      when: awx_update_secrets | bool or item | novacorrente.platform._awx_notification_differs(__awx_read.results[1].json.results)
      no_log: "{{ __awx_no_log }}"
      ignore_errors: true

    - name: Name the objects with secrets that AWX refused
      ansible.builtin.fail:
        msg: >-
          AWX did not accept {{ __awx_refused | join(', ') }}. The token needs the scope write, and its user must be an administrator of the organization.
          -e platform_secure_logging=false shows the answer of AWX, and the secrets with it.
      when: __awx_refused | length > 0
      vars:
        __awx_refused: "{{ (__awx_made_credentials.results + __awx_made_notifications.results) | select('failed') | map(attribute='item.name') }}"

    - name: Create the execution environment
      awx.awx.execution_environment:
        name: "{{ item.name }}"
        image: "{{ item.image }}"
        pull: "{{ item.pull }}"
        credential: "{{ item.credential | default(omit) }}"
        organization: "{{ awx_organization }}"
      loop: "{{ [] if __awx_incomplete else __awx.execution_environments }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_images

    - name: Create the project, and wait for its first sync
      awx.awx.project:
        name: "{{ item.name }}"
        scm_url: "{{ item.scm_url }}"
        scm_branch: "{{ item.scm_branch }}"
        credential: "{{ item.credential | default(omit) }}"
        default_environment: "{{ item.default_environment }}"
        organization: "{{ awx_organization }}"
        scm_type: git
        scm_clean: true
        # The workflow syncs once, so that production gets the commit that staging has passed.
        scm_update_on_launch: false
        allow_override: false
      loop: "{{ [] if __awx_incomplete else __awx.projects }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_projects

    - name: Create the inventories
      awx.awx.inventory:
        name: "{{ item.name }}"
        organization: "{{ awx_organization }}"
        kind: ""
      loop: "{{ [] if __awx_incomplete else __awx.inventories }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_inventories

    - name: Create the sources of the inventories
      awx.awx.inventory_source:
        name: "{{ item.name }}"
        inventory: "{{ item.inventory }}"
        source_project: "{{ item.source_project }}"
        source_path: "{{ item.source_path }}"
        execution_environment: "{{ item.execution_environment }}"
        organization: "{{ awx_organization }}"
        source: scm
        overwrite: true
        overwrite_vars: true
        update_on_launch: true
        update_cache_timeout: 0
      loop: "{{ [] if __awx_incomplete else __awx.inventory_sources }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_sources

    - name: Create the labels
      awx.awx.label:
        name: "{{ item }}"
        organization: "{{ awx_organization }}"
      loop: "{{ [] if __awx_incomplete else __awx.labels }}"
      register: __awx_made_labels

    - name: Create the job templates
      awx.awx.job_template:
        name: "{{ item.name }}"
        description: "{{ item.description }}"
        project: "{{ item.project }}"
        playbook: "{{ item.playbook }}"
        inventory: "{{ item.inventory }}"
        execution_environment: "{{ item.execution_environment }}"
        credentials: "{{ item.credentials }}"
        labels: "{{ item.labels }}"
        extra_vars: "{{ item.extra_vars }}"
        survey_enabled: "{{ item.survey_enabled }}"
        survey_spec: "{{ item.survey_spec }}"
        ask_job_type_on_launch: "{{ item.ask_job_type_on_launch }}"
        ask_variables_on_launch: "{{ item.ask_variables_on_launch }}"
        notification_templates_started: "{{ item.notification_templates_started }}"
        notification_templates_success: "{{ item.notification_templates_success }}"
        notification_templates_error: "{{ item.notification_templates_error }}"
        organization: "{{ awx_organization }}"
        job_type: run
        ask_diff_mode_on_launch: true
        # A rollout needs all hosts in one job, and their current facts.
        limit: ""
        job_slice_count: 1
        use_fact_cache: false
        allow_simultaneous: false
        # A timeout would kill a rollout in the middle. 0 would be the default of AWX.
        timeout: -1
      loop: "{{ [] if __awx_incomplete else __awx.job_templates }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_templates

    - name: Create the schedules
      awx.awx.schedule:
        name: "{{ item.name }}"
        unified_job_template: "{{ item.unified_job_template }}"
        rrule: "{{ item.rrule }}"
        enabled: "{{ item.enabled }}"
        extra_data: "{{ item.extra_data | default(omit) }}"
        organization: "{{ awx_organization }}"
      loop: "{{ [] if __awx_incomplete else __awx.schedules }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_schedules

    - name: Create the workflow
      awx.awx.workflow_job_template:
        name: "{{ item.name }}"
        description: "{{ item.description }}"
        notification_templates_started: "{{ item.notification_templates_started }}"
        notification_templates_success: "{{ item.notification_templates_success }}"
        notification_templates_error: "{{ item.notification_templates_error }}"
        notification_templates_approvals: "{{ item.notification_templates_approvals }}"
        organization: "{{ awx_organization }}"
        allow_simultaneous: false
      loop: "{{ [] if __awx_incomplete else __awx.workflows }}"
      loop_control: {label: "{{ item.name }}"}
      register: __awx_made_workflows

    - name: Create the steps of the workflow
      awx.awx.workflow_job_template_node:
        identifier: "{{ item.identifier }}"
        workflow_job_template: "{{ item.workflow_job_template }}"
        unified_job_template: "{{ item.unified_job_template | default(omit) }}"
        approval_node: "{{ item.approval_node | default(omit) }}"
        extra_data: "{{ item.extra_data | default(omit) }}"
        organization: "{{ awx_organization }}"
        lookup_organization: "{{ awx_organization }}"
      loop: "{{ [] if __awx_incomplete else __awx.nodes }}"
      loop_control: {label: "{{ item.identifier }}"}
      register: __awx_made_nodes

    - name: Connect the steps of the workflow
      awx.awx.workflow_job_template_node:
        identifier: "{{ item.identifier }}"
        workflow_job_template: "{{ item.workflow_job_template }}"
        success_nodes: "{{ item.success_nodes }}"
        failure_nodes: "{{ item.failure_nodes }}"
        organization: "{{ awx_organization }}"
        always_nodes: []
      loop: "{{ [] if __awx_incomplete else __awx.nodes }}"
      loop_control: {label: "{{ item.identifier }}"}
      register: __awx_made_links

    - name: Give people access
      ansible.builtin.include_tasks: people.yml
      when: awx_manage_people | bool
