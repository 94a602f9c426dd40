---
__docker_required_facts: [distribution, distribution_major_version, virtualization_tech_guest, ansible_local]

# What facts.d/platform.fact of the role host tells; nothing before its first run.
__docker_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"
__docker_is_container: "{{ ansible_facts.virtualization_tech_guest | intersect(['container', 'docker', 'podman', 'lxc', 'systemd-nspawn']) | length > 0 }}"
__docker_present: "{{ __docker_local.packages | default([]) + __docker_found.stdout_lines | default([]) }}"
__docker_missing: "{{ (__docker_packages + docker_packages) | reject('in', __docker_present) | list }}"
__docker_is_ce: "{{ docker_engine == 'ce' or (docker_engine == 'auto' and 'docker-ce' in __docker_present) }}"
__docker_packages: "{{ __docker_packages_ce if __docker_is_ce else __docker_packages_distribution }}"
__docker_packages_ce: [docker-ce, docker-ce-cli, containerd.io, docker-buildx-plugin, docker-compose-plugin, iptables]
__docker_ce_repository: "{{ docker_ce_url }}/{{ ansible_facts.distribution | lower }}"
# A dry run has not added it.
__docker_without_repository: >-
  {{ ansible_check_mode and (__docker_ce_source | default({}) is changed or __host_borrowed | default({}) is changed) }}
__docker_ca_file: "{{ platform_pki_dir }}/ca.crt"
__docker_trust:
  - path: etc/docker/certs.d/{{ platform_registry }}/ca.crt
    src: "{{ __docker_ca_file }}"
__docker_took_settings: "{{ '/etc/docker/daemon.json' in __docker_files.changed_paths }}"

# The bridge of containers without a network of their own takes the first network of the pool; Docker gives the others from the rest.
__docker_daemon:
  live-restore: true
  log-driver: local
  log-opts: {max-size: "{{ docker_log_max_size }}", max-file: "{{ docker_log_max_files | string }}"}
  no-new-privileges: true
  userland-proxy: false
  icc: false
  shutdown-timeout: "{{ docker_shutdown_timeout }}"
  bip: "{{ (platform_container_networks | split('/') | first | split('.'))[:3] | join('.') }}.1/{{ docker_subnet_size }}"
  default-address-pools:
    - base: "{{ platform_container_networks }}"
      size: "{{ docker_subnet_size }}"

__docker_logins: >-
  {{ ({platform_registry: {'username': platform_registry_username, 'password': platform_registry_password}} if platform_registry else {})
     | combine(docker_registry_logins) }}
# The repository of docker-ce is added later.
__docker_first_packages:
  names: "{{ [] if __docker_is_ce else __docker_missing }}"
  idle: {docker.io: [docker.service, docker.socket]}
