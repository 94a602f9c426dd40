---
awx_url: "{{ lookup('ansible.builtin.env', 'CONTROLLER_HOST') }}"
awx_token: "{{ lookup('ansible.builtin.env', 'CONTROLLER_OAUTH_TOKEN') }}"
awx_validate_certs: true
awx_organization: Default
awx_name: Platform
awx_update_secrets: false

awx_image_pull: missing
awx_registry_username: ""
awx_registry_password: ""

awx_project_branch: main
awx_project_username: ""
awx_project_password: ""
awx_project_ssh_key: ""
awx_playbook_directory: playbooks
awx_ask_variables: false

awx_time_zone: UTC
awx_schedules:
  - {template: certificates, every: day, at: "04:15"}
  - {template: drift, every: day, at: "06:00"}
  - {template: restore_drill, every: sunday, at: "07:00"}
  - {template: update, every: day, at: "03:00", enabled: false}
  - {template: scan_images, every: day, at: "05:00", only_with_gate: "{{ not image_scan_gate | default(false) | bool }}"}

awx_notifications: []

awx_manage_people: "{{ platform_people is defined }}"
awx_people: "{{ platform_people | default([]) }}"
awx_people_passwords: "{{ platform_people_passwords | default({}) }}"

awx_workflow: [staging, prod]
awx_approval_timeout: 86400
