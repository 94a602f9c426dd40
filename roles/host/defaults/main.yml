---
# Each variable is documented in meta/argument_specs.yml.
host_packages: []
host_pinned_clients: false
host_apt_cache_hours: 24
host_debian_mirror: http://deb.debian.org/debian
host_debian_security_mirror: http://deb.debian.org/debian-security

host_upgrades: true
host_upgrade_hour: 3
host_upgrade_blacklist: []

host_time_servers: []

host_sysctl: {}
host_open_files: 65536

host_ssh_port: "{{ ansible_port | default(22) }}"
host_ssh_networks: ["0.0.0.0/0", "::/0"]
host_ssh_new_per_minute: 60
host_ssh_only_users: []
host_ssh_max_auth_tries: "{{ 3 if platform_security_profile == 'strict' else 6 }}"

host_firewall_extra_rules: []
host_firewall_connections_per_client: "{{ edge_connections_per_client | default(100) | int * 5 }}"
host_firewall_new_per_second: "{{ edge_request_rate | default(50) | int * 2 if platform_security_profile == 'strict' else 0 }}"
host_firewall_bridges: [docker0, br-*]

host_hardening: "{{ platform_security_profile != 'basic' }}"
host_ssh_forwarding: "{{ 'ops' in group_names }}"
host_banner: Authorized users only. Unauthorized access is prohibited. Activity on this system is logged and may be monitored.

host_audit_minimum_index: 80
host_audit_exceptions: []
host_audit_report: ""

host_journal_max_use: 1G
host_journal_keep_days: 30

host_maintain_packages: none
host_maintain_reboot: if_needed
host_reboot_seconds: 900
