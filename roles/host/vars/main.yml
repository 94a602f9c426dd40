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
  {{ (host_ssh_only_users + [__host_login] + (host_operators | rejectattr('state', 'defined') | map(attribute='name') | list)) | select | unique
     if host_ssh_only_users else [] }}
# Succeeds where the SSH server does what our file says. It does not without an Include in its own file, as on hosts that came from Debian 10, nor where that
# has the settings before it. Blocks of Match are exceptions that somebody wanted. A server that does not run has no directory, and cannot be asked.
__host_ssh_holds: test ! -d /run/sshd || test "$(/usr/sbin/sshd -T | grep -cxE '(permitrootlogin|passwordauthentication) no')" = 2

# The descriptors of this host's tiers.
__host_tiers: "{{ __platform_catalog.values() | selectattr('hosts', 'contains', inventory_hostname) | list }}"

# Packages of all distributions of the Debian family. Those of one release are in <Distribution>_<major>.yml.
__host_packages_common: [ca-certificates, iproute2, nftables, openssh-server, procps, python3-apt, sudo, tzdata, unattended-upgrades]
__host_packages_machine: [chrony]
__host_packages: >-
  {{ __host_packages_common + __host_packages_release + host_packages + ([] if __host_is_container else __host_packages_machine)
     + (__host_tiers | map(attribute='packages') | flatten | reject('in', ['python3-pymongo', 'python3-redis'] if host_pinned_clients | bool else []) | list)
     + (['python3-pip'] if host_pinned_clients | bool else []) }}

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
  {{ __platform_catalog | novacorrente.platform.host_firewall(host=inventory_hostname, groups=groups, hostvars=hostvars,
     operations=platform_operations_networks, variables=__platform_port_variables, extra=host_firewall_extra_rules) }}
# By the interface, which nobody outside can forge: a network keeps its addresses when platform_container_networks changes.
__host_firewall_containers: "{{ host_firewall_bridges | map('regex_replace', '^(.*)$', ' iifname \"\\1\"') | list }}"
# Whose connections are not counted.
__host_firewall_unlimited: "{{ (edge_unlimited_networks | default([]) + edge_trusted_proxies | default([])) | reject('search', ':') | unique | sort }}"
