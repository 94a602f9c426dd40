---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
host_debian_mirror: url
host_debian_security_mirror: url
host_upgrade_hour: [0, 23]
host_upgrade_blacklist: no_quotes
host_time_servers: word
host_sysctl: line
host_sysctl.<key>: word
host_open_files: [1024, 1073741816]
host_ssh_port: port
host_ssh_networks: network
host_ssh_new_per_minute: [1, 1000000]
host_ssh_only_users: word
host_ssh_max_auth_tries: [1, 1000]
host_firewall_extra_rules.tier: name
host_firewall_extra_rules.ports: port
host_firewall_extra_rules.networks: network4
host_firewall_bridges: interface
host_firewall_new_per_second: [0, 1000000]
host_banner: text
host_audit_minimum_index: [0, 100]
host_audit_exceptions.reason: text
host_journal_max_use: journald_size
