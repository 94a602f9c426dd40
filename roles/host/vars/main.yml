---
__host_required_facts: [distribution, distribution_major_version, distribution_release, os_family, virtualization_tech_guest, env, ansible_local]

# What facts.d/platform.fact tells; nothing before the first run.
__host_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"

# A container shares its machine's kernel and clock: it must not set what is not its own.
__host_is_container: "{{ ansible_facts.virtualization_tech_guest | intersect(['container', 'docker', 'podman', 'lxc', 'systemd-nspawn']) | length > 0 }}"

# Who connects, from where. Empty where it can't be told (facts gathered by root, a connection other than SSH).
__host_login: "{{ ansible_user | default(ansible_facts.env.USER | default('')) }}"
__host_client: "{{ ansible_facts.env.SSH_CONNECTION | default('') | split(' ') | first }}"
__host_port: "{{ ansible_facts.env.SSH_CONNECTION | default('') | split(' ') | last }}"
__host_ssh_networks: "{{ (host_ssh_networks + platform_operations_networks) | unique }}"
__host_ssh_users: >-
  {{ (host_ssh_only_users + [__host_login] + __host_people | map(attribute='name') | list) | select | unique if host_ssh_only_users else [] }}
# Succeeds where the SSH server does what our file says. It does not without an Include in its own file, as on hosts that came from Debian 10, nor where that
# has the settings before it. Blocks of Match are exceptions that somebody wanted. A server that does not run has no directory, and cannot be asked.
__host_ssh_holds: test ! -d /run/sshd || test "$(/usr/sbin/sshd -T | grep -cxE '(permitrootlogin|passwordauthentication) no')" = 2
# With ssh.socket, as on Ubuntu, the service may have stopped under an open connection, and removed its directory.
__host_ssh_validation: [/bin/sh, -c, 'mkdir -p -m 0755 /run/sshd && exec /usr/sbin/sshd -t -f "$0"', "%s"]

__host_people: "{{ platform_people | rejectattr('state', 'defined') | list }}"
# The people who are not admins. With names, the firewall would not load at a boot if an account were missing.
__host_confined_uids: >-
  {{ host_people.uids | default(validate_asked.uids) | default({}) | dict2items
     | rejectattr('key', 'in', __host_people | selectattr('role', 'eq', 'admin') | map(attribute='name') | list)
     | map(attribute='value') | flatten | sort }}
__host_line_end: "\n"
__host_people_keys: >-
  {{ dict(__host_people | map(attribute='name') | map('regex_replace', '^', 'etc/ssh/people/')
          | zip(__host_people | map(attribute='keys') | map('map', 'trim') | map('join', __host_line_end))) }}

# The descriptors of this host's tiers.
__host_tiers: "{{ __platform_catalog.values() | selectattr('hosts', 'contains', inventory_hostname) | list }}"

# Packages of all distributions of the Debian family. Those of one release are in <Distribution>_<major>.yml.
__host_packages_common: [ca-certificates, iproute2, nftables, openssh-server, procps, python3-apt, sudo, tzdata, unattended-upgrades]
__host_packages_machine: [chrony]
__host_packages: >-
  {{ __host_packages_common + __host_packages_release + host_packages + ([] if __host_is_container else __host_packages_machine)
     + (__host_tiers | map(attribute='packages') | flatten | reject('in', ['python3-pymongo', 'python3-redis'] if host_pinned_clients | bool else []) | list)
     + (['python3-pip'] if host_pinned_clients | bool else []) + (__host_hardening_packages if host_hardening | bool else []) }}

# Debian 12 lacks these packages, or has versions that are too old. Those of Debian 13 need none of its libraries.
__host_borrows: "{{ ansible_facts.distribution_release == 'bookworm' and host_debian_mirror | length > 0 }}"
__host_borrowed_packages: [docker.io, docker-buildx, docker-cli, docker-compose, python3-bson, python3-pymongo,
                           python3-redis, restic, restic-rest-server]
__host_borrowed_files:
  - /etc/apt/sources.list.d/platform-borrowed.sources
  - /etc/apt/preferences.d/70-platform-borrowed
  - /var/lib/novacorrente/manifests/host-borrowed.json

# Never upgraded behind the operator's back: what restarts containers, and what needs a reboot to take effect.
__host_upgrade_blacklist:
  - docker\.io$
  - docker-ce
  - containerd$
  - containerd\.io$
  - runc$
  - linux-image
  - docker-registry$

# Kernel settings of every host. The descriptors of its tiers add theirs. In a container only those of its own network namespace are set.
__host_sysctl:
  # Containers are reached through the host; a 0 here cuts them all off.
  net.ipv4.ip_forward: 1
  net.core.somaxconn: 4096
  net.ipv4.tcp_max_syn_backlog: 8192
  net.ipv4.tcp_syncookies: 1
  net.ipv4.tcp_keepalive_time: 300
  net.ipv4.conf.all.accept_redirects: 0
  net.ipv4.conf.default.accept_redirects: 0
  net.ipv4.conf.all.secure_redirects: 0
  net.ipv4.conf.all.send_redirects: 0
  net.ipv4.conf.default.send_redirects: 0
  net.ipv4.conf.all.accept_source_route: 0
  net.ipv6.conf.all.accept_redirects: 0
  net.ipv6.conf.default.accept_redirects: 0
  net.ipv6.conf.all.accept_source_route: 0
  vm.swappiness: 10
  fs.file-max: 2097152
  fs.inotify.max_user_instances: 1024
  fs.protected_fifos: 2
  fs.protected_regular: 2
  fs.suid_dumpable: 0
  # Seconds until a host starts anew after a panic. By default it waits for a person.
  kernel.panic: 10
  kernel.dmesg_restrict: 1
  kernel.kptr_restrict: 2
  kernel.yama.ptrace_scope: 1
  kernel.unprivileged_bpf_disabled: 1

__host_firewall: >-
  {{ __platform_catalog | novacorrente.platform._host_firewall(host=inventory_hostname, groups=groups, hostvars=hostvars,
     operations=platform_operations_networks, variables=__platform_port_variables, extra=host_firewall_extra_rules,
     people=__host_confined_uids | length > 0, vip=platform_vip,
     balanced=edge_load_balancer_networks | default([]) | length > 0)
     | novacorrente.platform._behind_load_balancer(edge_load_balancer_networks | default([]), edge_proxy_protocol | default(false) | bool) }}
# By the interface, which nobody outside can forge: a network keeps its addresses when platform_container_networks changes.
__host_firewall_containers: "{{ host_firewall_bridges | map('regex_replace', '^(.*)$', ' iifname \"\\1\"') | list }}"
# Whose connections are not counted.
__host_firewall_unlimited: >-
  {{ (edge_unlimited_networks | default([]) + __platform_proxy_networks + edge_load_balancer_networks | default([]))
     | reject('search', ':') | unique | sort }}

# With host_hardening. docs/guides/security.md#harden-and-audit-the-hosts says what is left out of the baselines, and why.
__host_hardening_packages: "{{ ['aide', 'libpam-pwquality'] + ([] if __host_is_container else ['apparmor', 'auditd']) }}"
__host_hardening_sysctl:
  net.ipv4.conf.all.log_martians: 1
  net.ipv4.conf.default.log_martians: 1
  net.ipv4.conf.default.accept_source_route: 0
  net.ipv4.conf.default.secure_redirects: 0
  net.ipv4.icmp_echo_ignore_broadcasts: 1
  net.ipv4.icmp_ignore_bogus_error_responses: 1
  net.ipv6.conf.default.accept_source_route: 0
  net.core.bpf_jit_harden: 2
  dev.tty.ldisc_autoload: 0
  fs.protected_hardlinks: 1
  fs.protected_symlinks: 1
  kernel.core_uses_pid: 1
  kernel.randomize_va_space: 2
  kernel.sysrq: 0

# Not the option's default: the inventory's path differs between AWX jobs, and would make every host look changed.
__host_audit_report: "{{ host_audit_report or lookup('novacorrente.platform.state', 'reports') ~ '/audit.md' }}"
# What an audit finds on every host of the platform, and why it stays.
__host_audit_exceptions:
  - {check: "lynis KRNL-6000 net.ipv4.conf.all.forwarding", reason: Containers are reached through the host.}
  - {check: "lynis KRNL-6000 net.ipv4.conf.all.rp_filter", reason: Strict filtering drops the answers of hosts with several networks.}
  - {check: "lynis KRNL-6000 kernel.modules_disabled", reason: Docker and nftables load modules when they first need them.}
  - {check: "lynis SSH-7408 MaxSessions", reason: Ansible runs the tasks that it delegates to a host over one connection.}
  - {check: "lynis SSH-7408 MaxAuthTries", reason: Each key in an agent counts as a try. See host_ssh_max_auth_tries.}
  - {check: "lynis SSH-7408 Port", reason: Another port protects nothing. See host_ssh_networks.}
  - {check: "lynis AUTH-9286*", reason: "Nobody logs in with a password, and one that has expired would also stop logins with a key."}
  - {check: "lynis AUTH-9328*", reason: "The umask of sudo would keep containers from reading their files. Login shells have 027."}
  - {check: "ssh-audit ecdsa-sha2-nistp256", reason: Clients that know only this key of the host would be locked out.}

__host_units: "{{ ['platform-firewall.service'] + ([] if __host_is_container else ['chrony.service']) }}"
# The installation in the background removes nothing, and chrony replaces systemd-timesyncd.
__host_first_packages: {names: "{{ __host_packages | reject('in', __host_packages_machine) | list }}"}

# The trees of files that read the applications. If only those have changed, the engine writes the trees that are due.
__host_due_trees: [network]
__host_app_trees:
  network:
    name: host-network
    tree: network
    validate:
      etc/nftables.d/platform.nft: [/usr/sbin/nft, -c, -f, "%s"]
    reactions:
      - paths: [^/etc/nftables\.d/]
        command: [/usr/sbin/nft, -f, /etc/nftables.d/platform.nft]
        # Somebody may have flushed all tables by hand.
        holds: [/usr/sbin/nft, list, table, inet, platform]
      - paths: [^/etc/sysctl\.d/]
        command: [/usr/lib/systemd/systemd-sysctl, /etc/sysctl.d/61-platform-applications.conf]
