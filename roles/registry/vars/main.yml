---
__registry_required_facts: [ansible_local]
# What facts.d/platform.fact of the role host tells; nothing before its first run.
__registry_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"
# Address and port on which it listens, as the hosts name it.
__registry_port: "{{ platform_registry | split(':') | last }}"
__registry_reload: [/bin/sh, -c, systemctl daemon-reload && systemctl try-restart docker-registry.service]
# The package's user. A dry run on a bare host does not have it.
__registry_user: "{{ 'root' if ansible_check_mode and __registry_installed is changed else 'docker-registry' }}"
__registry_first_packages:
  names: "{{ ['docker-registry'] if 'registry' in group_names else [] }}"
  idle: {docker-registry: [docker-registry.service]}
