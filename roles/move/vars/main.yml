---
# SPDX-License-Identifier: GPL-3.0-or-later
__move_edge: "{{ __platform_catalog.values() | selectattr('kind', 'eq', 'edge') | map(attribute='name') | first | default('') }}"
__move_members: "{{ lookup('novacorrente.platform._rollout', 'members') | map('extract', __platform_catalog) }}"
__move_registry: "{{ registry_directory | default('/var/lib/docker-registry') }}"
# Platform in programs/move/records.py.
__move_platform:
  name: "{{ platform_name }}"
  root: "{{ platform_root }}"
  edge: "{{ __move_edge }}"
  uses: "{{ __move_members | items2dict('name', 'uses') }}"
  # The registry has to run on the new server, and nothing writes to it during a move.
  units: "{{ ['platform-*'] + __platform_catalog.values() | rejectattr('name', 'eq', 'registry') | map(attribute='units') | flatten }}"
  needed:
    - "{{ platform_root }}/.state"
    - "{{ __move_registry }}"
    - /var/lib/platform-applications
    - /var/lib/platform-certificates/public
  kept:
    - "{{ backup_directory | default(platform_root ~ '/backup') }}"
    - /var/lib/platform-backup
    - /var/lib/platform-exporter
    - /var/lib/platform-grafana
    - /var/lib/platform-reports
    - /var/lib/platform-uptime
    - /var/lib/prometheus
    - /var/log/platform
  tcp_ports: "{{ __move_members | map(attribute='backend') | select | map(attribute='streams') | flatten | map(attribute='port') }}"
  timeout: "{{ move_timeout | int }}"
