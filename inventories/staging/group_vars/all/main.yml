---
# Settings of the platform. All variables: roles/platform/README.md, and the README of each role.
platform_name: novacorrente-staging
platform_time_zone: America/Sao_Paulo
# No other virtual router in the hosts' network may have this number.
edge_virtual_router_id: 52

# site.yml creates the secrets that the vault lacks, and builds and locks the images.
platform_make_missing: true
# Without application.yml, the example does not run.
platform_presets: "{{ example_application | default(false) }}"

# Name the user by -u, or in your SSH configuration. ansible_user would override the credential of an AWX job.
ansible_become: true
# AWX turns the check of host keys off, unless the inventory says this.
ansible_host_key_checking: true
# The controller needs only SSH. Networks that you list here reach the databases and consoles directly.
platform_ssh_tunnel: true
platform_operations_networks: []
# These hosts keep an encrypted copy of the CA, so that any controller can run the playbooks.
platform_state_hosts: "{{ (groups['mongodb'] | default(groups['all'], true) | sort)[:3] }}"

tls_acme_directory: "{{ 'https://acme-v02.api.letsencrypt.org/directory' if tls_acme_terms_agreed | bool else '' }}"
# Hardened hosts, and a web application firewall.
platform_security_profile: standard
# Dashboards, uptime, central logs, traces, on-call and self-healing.
platform_observability: true
# Less processor time and memory while idle.
platform_light_idle: true
# For small hosts. Remove these four where the databases have processors to spare.
neo4j_jvm_options: ["-XX:TieredStopAtLevel=1"]
mongodb_parameters: {diagnosticDataCollectionEnabled: false}
probe_rates: {api: 2, frontend: 2, api_read: 2, api_write: 1, websocket: 1, s3: 0.5, mongodb: 1, redis: 1, neo4j: 0.5}
probe_budget: {api_read: {gap: 5}, api_write: {gap: 5}, websocket: {gap: 5}, neo4j: {gap: 20}}
# Applications do not see each other's keys, unless they name the same database in uses.
redis_separate_databases: true

# Alerts, such as a failed run of the pipeline, reach nobody until you set a channel.
# Keep the URL in the vault, and test it with playbooks/alert_test.yml.
# prometheus_channels: [{name: team, chat: "{{ vault_team_chat_url }}"}]

# A copy of each backup outside the platform: docs/guides/off-site-backups.md.
# backup_extra_repositories: ["s3:https://s3.example.org/bucket/{{ platform_name }}"]
# A public key from age-keygen. Its private key then opens a copy of all secrets beside the backups.
# backup_escrow_recipient: age1...
