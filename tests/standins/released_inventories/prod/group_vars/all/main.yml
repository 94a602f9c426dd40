---
# Facts of this platform that hold for all hosts. Each variable is documented in roles/*/meta/argument_specs.yml; what is not set here has
# the default shown behind it. Secrets are in vault.yml (see vault.yml.example and inventories/README.md), images in images.yml.

# -- How the controller reaches the hosts --------------------------------------------------------------------------------------------
# Name the user by -u, remote_user in ansible.cfg, or your SSH configuration. ansible_user here would override the credential of an AWX job.
# AWX turns the check of host keys off, unless the inventory says this. Jobs then need a file with the keys (docs/awx.md).
ansible_host_key_checking: true
ansible_become: true
# ansible_become_password: "{{ vault_become_password }}"   # where sudo asks for one; keep it in vault.yml
# ansible_port: 22
# ansible_ssh_private_key_file: ~/.ssh/platform

# -- The platform ----------------------------------------------------------------------------------------------------------------------
platform_name: novacorrente-prod
platform_domain: platform.example.org # clients resolve it to platform_vip
platform_vip: 192.0.2.10 # in the network of the edge hosts, and no host's own
platform_zones: [a, b, c] # a host in any other zone is an error
platform_time_zone: America/Sao_Paulo
# platform_root: /srv/platform

# Who may reach consoles: the operators and the controller. Everyone else sees only 80 and 443 on the virtual address and SSH.
platform_operations_networks:
  - 192.0.2.64/27
# Addresses of the containers' networks on each host; nobody else may use them.
# platform_container_networks: 198.19.0.0/17

# -- Notifications --------------------------------------------------------------------------------------------------------------
# Where rollouts and alerts are announced. What is secret belongs into the vault: platform_alert_smtp_password, and
# platform_alert_webhook_url for a webhook.
# platform_alert_smtp_host: smtp.example.org
# platform_alert_smtp_username: pipeline
# platform_alert_email_to: [data@example.org]

# -- Monitoring and security -----------------------------------------------------------------------------------------------------------------
# Dashboards, uptime, central logs, on-call and self-healing (docs/guides/monitoring.md).
platform_observability: true
# Alerts reach nobody until you set a channel. Test it with playbooks/alert_test.yml.
# prometheus_channels: [{name: team, chat: "{{ vault_team_chat_url }}"}]
# Hardening and the web application firewall. It needs ModSecurity, which the image of examples/pipeline/source/frontend has (docs/guides/protect-the-edge.md).
platform_security_profile: standard

# -- Rollouts ----------------------------------------------------------------------------------------------------------------------------
# The first new member of the API or the workers is watched before the others follow.
# platform_canary_seconds: 60

# -- Backups -----------------------------------------------------------------------------------------------------------------------------
# With two hosts in the group `backup`, in different zones, each backup is there twice. Secrets, CA and inventory lie beside them, encrypted to a key that is on
# none of the hosts (age-keygen), so that a lost controller can be made anew.
# backup_escrow_recipient: age1...

# -- Limits of the check before each run (docs/validation.md) ----------------------------------------------------------------------------
platform_minimum_disk_gib: 20
# platform_minimum_inodes: 100000
# platform_memory_reserve_mib: 384
# platform_clock_tolerance: 5

# Applications do not see each other's keys, unless they name the same database in uses.
redis_separate_databases: true
