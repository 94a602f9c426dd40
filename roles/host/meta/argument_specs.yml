---
argument_specs:
  main:
    short_description: Prepare a Linux host for the platform
    description:
      - Installs base packages, security upgrades, time sync, kernel settings, limits, operators' accounts, SSH hardening, the firewall and
        journal limits.
      - In a container, what belongs to the machine (clock, kernel settings outside its network namespace, limits) is left alone; that is
        told from the host's facts.
      - Supports check mode and diff mode, also on a bare host.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      host_packages:
        type: list
        elements: str
        default: []
        description: Further packages to install.
      host_debian_mirror:
        type: str
        default: http://deb.debian.org/debian
        description: >-
          The archive from which a Debian 12 host gets Debian 13's Docker, restic and database clients. Empty to add no
          source; the host then needs docker-ce, C(backup_programs_image) and O(host_pinned_clients).
      host_debian_security_mirror:
        type: str
        default: http://deb.debian.org/debian-security
        description: The archive with the security updates of those packages. Empty for none.
      host_pinned_clients:
        type: bool
        default: false
        description: Whether gates and backups use PyMongo and redis-py in pinned versions, which the host gets by pip, in place of the distribution's.
      host_apt_cache_hours:
        type: int
        default: 24
        description: Age in hours from which apt's package lists are refreshed.
      host_upgrades:
        type: bool
        default: true
        description:
          - Whether security upgrades are installed unattended, from the security pocket only and without a reboot.
          - The container engine, the registry and kernels are never among them.
      host_upgrade_hour:
        type: int
        default: 3
        description: >-
          Hour of the day, 0 to 23, from which upgrades run. Zones take turns (one a night, each twice a week), and the hosts of a
          night follow each other within two hours.
      host_upgrade_blacklist:
        type: list
        elements: str
        default: []
        description: Further packages that are not upgraded unattended, as regular expressions matched from the start of the name.
      host_time_servers:
        type: list
        elements: str
        default: []
        description: NTP servers that chrony prefers to the distribution's pool. Not used in containers.
      host_sysctl:
        type: dict
        default: {}
        description: Further kernel settings by name; they win over those of the role. In a container only C(net.*) is written.
      host_open_files:
        type: int
        default: 65536
        description: Limit of open files of a login. Not set in containers.
      host_ssh_port:
        type: int
        description: Port on which the host's SSH server listens, opened in the firewall. The server's own setting is not changed.
      host_ssh_networks:
        type: list
        elements: str
        default: ["0.0.0.0/0", "::/0"]
        description: Networks in CIDR form that reach SSH, besides C(platform_operations_networks).
      host_ssh_new_per_minute:
        type: int
        default: 60
        description: New SSH connections a minute from one address, twice as many in a burst; more are dropped.
      host_ssh_only_users:
        type: list
        elements: str
        default: []
        description: >-
          If not empty, only these users, the operators and the user Ansible connects as may log in. Empty lets in each account that has a key.
      host_ssh_max_auth_tries:
        type: int
        description: Attempts to authenticate that one SSH connection may make. By default 6, or 3 if C(platform_security_profile) is V(strict).
      host_firewall_extra_rules:
        type: list
        elements: dict
        default: []
        description:
          - What is open besides the services of the platform's tiers.
          - With the local virtual address, ports 80 and 443 of each edge host are open to everybody. A rule here for
            one of these ports replaces that.
        options:
          tier:
            type: str
            required: true
            description: Group, tier or application whose hosts the rule is for, or V(all).
          ports:
            type: list
            elements: int
            required: true
            description: Ports, as the client names them; for a published container port that is the one on the host.
          protocol:
            type: str
            choices: [tcp, udp]
            default: tcp
            description: Protocol.
          from:
            type: list
            elements: str
            default: []
            description: >-
              Groups, tiers or applications whose hosts may connect, and the words V(any), V(platform) (all hosts),
              V(operations) (C(platform_operations_networks)), V(containers) (those on the same host).
          networks:
            type: list
            elements: str
            default: []
            description: Further IPv4 networks in CIDR form that may connect.
          to:
            type: str
            choices: [own, vip]
            description: Only connections to the host's own address, or to the virtual one. Both if it is not given.
      host_firewall_connections_per_client:
        type: int
        description:
          - Connections that one address may have to what is open to everyone (V(any)), those without a request included; more are dropped. V(0) for no limit.
          - By default five times C(edge_connections_per_client), for an office behind one address. C(edge_unlimited_networks) and C(edge_trusted_proxies) have
            no limit.
      host_firewall_new_per_second:
        type: int
        description:
          - New connections a second from one address to the public ports, four times as many in a burst. More are dropped. V(0) is no limit.
          - By default twice C(edge_request_rate) if C(platform_security_profile) is V(strict), and otherwise 0. It is off if
            O(host_firewall_connections_per_client) is.
      host_firewall_bridges:
        type: list
        elements: str
        default: [docker0, br-*]
        description: >-
          Interfaces of local containers, which may open connections to the outside, and to what is for V(containers). A trailing C(*) matches any rest.
          None may lead to another network.
      host_hardening:
        type: bool
        description: Whether the host is hardened further. True unless C(platform_security_profile) is V(basic).
      host_ssh_forwarding:
        type: bool
        description: Whether a hardened host allows C(ssh -L) and serves as a jump host. True in the group C(ops).
      host_banner:
        type: str
        default: Authorized users only. Unauthorized access is prohibited. Activity on this system is logged and may be monitored.
        description: Text of C(/etc/issue) and C(/etc/issue.net) on a hardened host.
      host_audit_minimum_index:
        type: int
        default: 80
        description: Hardening index of Lynis below which C(audit.yml) fails.
      host_audit_exceptions:
        type: list
        elements: dict
        default: []
        description: Findings of C(audit.yml) that are accepted, beside the platform's own. They do not change the hardening index.
        options:
          check:
            type: str
            required: true
            description: The check, as the report names it. C(*) matches anything.
          reason:
            type: str
            required: true
            description: Why it is accepted.
      host_audit_report:
        type: path
        default: ""
        description: File on the controller that C(audit.yml) writes. Empty means C(audit.md) beside the reports of rollouts.
      host_journal_max_use:
        type: str
        default: 1G
        description: Space that the journal may take on disk, with a suffix K, M or G.
      host_journal_keep_days:
        type: int
        default: 30
        description: Days after which journal entries are removed.
  maintain:
    short_description: Do the work that a host waits for
    description:
      - Upgrades packages, restarts the container engine and reboots, each only if it is due. The host must be out of service; C(playbooks/maintenance.yml)
        sees to that.
      - Supports check mode.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      host_maintain_packages:
        type: str
        choices: [none, docker, all]
        default: none
        description: Packages to upgrade. V(docker) are those of the container engine, V(all) are all, the engine's and new kernels included.
      host_maintain_reboot:
        type: str
        choices: ["true", if_needed, "false"]
        default: if_needed
        description: >-
          Whether to reboot. V(if_needed) reboots if a newer kernel is installed, if a package asks for it, or if an earlier run was asked
          for a reboot and did not get that far. A kernel is ignored if an earlier reboot did not start it.
      host_reboot_seconds:
        type: int
        default: 900
        description: Seconds that a host has to come back from a reboot.
