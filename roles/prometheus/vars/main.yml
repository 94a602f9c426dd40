---
__prometheus_required_facts: [ansible_local]
# What facts.d/platform.fact of the role host tells; nothing before its first run.
__prometheus_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"
__prometheus_packages: [prometheus, prometheus-alertmanager, prometheus-blackbox-exporter]
__prometheus_settings: /etc/prometheus/platform
# The packages' user. A dry run on a bare host does not have it.
__prometheus_user: "{{ 'root' if ansible_check_mode and __prometheus_installed is changed else 'prometheus' }}"
__prometheus_tiers: "{{ __platform_catalog | novacorrente.platform._monitoring(groups=groups, hostvars=hostvars, variables=__platform_port_variables) }}"
# A public certificate of the edge is not of the private CA.
__prometheus_edge_is_public: "{{ (platform_pki_dir ~ '/acme/platform.pem') is file
  or __prometheus_edges[:1] | map('extract', hostvars, 'edge_certificate') | select('defined') | list | length > 0 }}"
__prometheus_edge_name: "{{ '' if __prometheus_edge_is_public else __platform_edge_name }}"
__prometheus_edges: "{{ __platform_catalog.values() | selectattr('kind', 'eq', 'edge') | map(attribute='hosts') | flatten }}"
__prometheus_routing: >-
  {{ __platform_catalog | novacorrente.platform._alert_routing(
       channels=__prometheus_channels, oncall=__prometheus_oncall, heartbeat=prometheus_heartbeat_url) }}
# No channel of the inventory can have this name.
__prometheus_channels: "{{ [__prometheus_plain_channel] + prometheus_channels }}"
__prometheus_plain_channel:
  name: "-platform"
  email: "{{ platform_alert_email_to if platform_alert_smtp_host else [] }}"
  chat: "{{ platform_alert_webhook_url }}"
  severities: [critical, warning, info]
__prometheus_oncall:
  people: "{{ prometheus_oncall_people }}"
  start: "{{ prometheus_oncall_start }}"
  shift_days: "{{ prometheus_oncall_shift_days | int }}"
  time_zone: "{{ prometheus_oncall_time_zone }}"
  overrides: "{{ prometheus_oncall_overrides }}"
  escalation_minutes: "{{ prometheus_oncall_escalation_minutes }}"
  alerts: "{{ prometheus_oncall_alerts }}"
__prometheus_alertmanager_url: "https://{{ __platform_ip }}:9093"
__prometheus_alertmanagers: "{{ groups['prometheus'] | sort | novacorrente.platform.addresses(hostvars) }}"
__prometheus_uptime: >-
  {{ __platform_catalog | novacorrente.platform._uptime_targets(domain=platform_domain, objective=prometheus_uptime_objective | float,
                                                               objectives=prometheus_uptime_objectives) if platform_uptime | bool else {} }}
__prometheus_uptime_seconds: 10
__prometheus_reports: /var/lib/platform-reports
__prometheus_dashboards: >-
  {{ __platform_catalog | novacorrente.platform._grafana_dashboards(
       switches=['platform_'] | product(__prometheus_on | dict2items | selectattr('value') | map(attribute='key')) | map('join') | list) }}
__prometheus_dashboard_files: >-
  {{ dict(__prometheus_dashboards | map('regex_replace', '^(.+)$', __prometheus_reports[1:] ~ '/dashboards/\1.json')
          | zip(__prometheus_dashboards.values() | map('to_nice_json'))) if platform_dashboards | bool else {} }}
__prometheus_collectors: >-
  {%- set mine = __platform_catalog.values() | selectattr('collector') | selectattr('hosts', 'contains', inventory_hostname) | list -%}
  {{ dict(mine | map(attribute='name') | zip(mine | map(attribute='collector'))) }}
# The collector runs the distribution's exporter for these of its drivers.
__prometheus_exporters: >-
  {{ __prometheus_collectors.values() | map(attribute='driver') | intersect(['nginx', 'redis'])
     if platform_service_metrics | bool else [] }}
__prometheus_missing_exporters: >-
  {{ (['node'] + __prometheus_exporters) | map('regex_replace', '^(.+)$', 'prometheus-\1-exporter')
     | difference(__prometheus_local.packages | default([])) | sort }}

__prometheus_on:
  service_metrics: "{{ platform_service_metrics | bool }}"
  uptime: "{{ platform_uptime | bool }}"
  dashboards: "{{ platform_dashboards | bool }}"
  # Prometheus serves the entry page itself, so it needs no further process.
  page: "{{ platform_dashboards | bool or platform_small_monitoring | bool }}"
  self_healing: "{{ 'healing' in __platform_catalog }}"
  central_logs: "{{ 'logstore' in __platform_catalog }}"
  traces: "{{ __platform_tracestore_hosts | length > 0 }}"
# What is removed from a host on which a part is off: its units, the manifests of its trees, and its metrics. Logs and reports stay.
__prometheus_parts:
  - runs: "{{ __prometheus_on.service_metrics }}"
    units: [platform-watch-collector.service]
    trees: [collector]
    metrics: [collector]
  - runs: "{{ __prometheus_on.uptime and inventory_hostname in groups['prometheus'] }}"
    units: [platform-watch-uptime.timer]
    trees: [uptime]
    metrics: [uptime]
  - runs: "{{ __prometheus_on.dashboards and inventory_hostname in groups['prometheus'] }}"
    units: [platform-watch-portal.service]
    trees: [portal, portal-private]
    metrics: []
  - runs: >-
      {{ __prometheus_on.dashboards and inventory_hostname in groups['prometheus'] and prometheus_grafana_image != '' }}
    units: [platform-watch-grafana.service]
    trees: [grafana-image, grafana-private]
    metrics: []
  - runs: "{{ __prometheus_on.self_healing }}"
    units: [platform-watch-healer.service]
    trees: [healer]
    metrics: [healer]
  - runs: "{{ __prometheus_on.central_logs }}"
    units: [platform-watch-container-logs.service, platform-shipper.service]
    trees: [shipper]
    metrics: []
  - runs: "{{ inventory_hostname in __platform_catalog.logstore.hosts | default([]) }}"
    units: [platform-logstore.service, platform-watch-log-retention.timer]
    trees: [logstore]
    metrics: [logstore]
  - runs: "{{ inventory_hostname in __platform_logsearch_hosts }}"
    units: [platform-logsearch.service, platform-watch-log-index.service]
    trees: [logsearch]
    metrics: [logsearch]
  - runs: "{{ inventory_hostname in __platform_tracestore_hosts }}"
    units: [platform-tracestore.service, platform-tracereceiver.service]
    trees: [tracestore]
    metrics: []
__prometheus_off: "{{ __prometheus_parts | rejectattr('runs') | list }}"
__prometheus_off_units: "{{ __prometheus_off | map(attribute='units') | flatten }}"
__prometheus_off_files: >-
  {{ ['/etc/systemd/system/', '/etc/systemd/system/multi-user.target.wants/'] | product(__prometheus_off_units) | map('join') | list
     + __prometheus_off | map(attribute='trees') | flatten | map('regex_replace', '^(.+)$', '/var/lib/novacorrente/manifests/\1.json') | list
     + ([] if __prometheus_on.self_healing else __prometheus_healer_files) }}
# A run takes the healer's settings as a sign that the host will notice a rollout that it has missed.
__prometheus_healer_files:
  - /etc/platform-watch/healer.json
  - /etc/systemd/system/docker.service.d/62-platform-missed.conf
__prometheus_off_command: >-
  for unit in {{ __prometheus_off_units | join(' ') }}; do ! systemctl is-active --quiet $unit || systemctl stop $unit || exit; done;
  rm -f {{ __prometheus_off | map(attribute='metrics') | flatten | map('regex_replace', '^(.+)$', '/var/lib/platform-\1/metrics/*.prom') | join(' ') }}
# Go collects garbage early, and keeps the caches of one processor only.
__prometheus_small_runtime: GOGC=25 GOMAXPROCS=1
# What Prometheus and Alertmanager say of themselves, and no rule reads.
__prometheus_small_dropped: [go_.*, net_conntrack_.*, prometheus_.*, .*_bucket]
# What neither service may do.
__prometheus_confined: |-
  NoNewPrivileges=yes
  CapabilityBoundingSet=
  AmbientCapabilities=
  ProtectSystem=strict
  ReadWritePaths=/var/lib/prometheus
  ProtectHome=yes
  PrivateTmp=yes
  PrivateDevices=yes
  ProtectKernelTunables=yes
  ProtectKernelModules=yes
  ProtectKernelLogs=yes
  ProtectControlGroups=yes
  ProtectClock=yes
  ProtectHostname=yes
  RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
  RestrictNamespaces=yes
  RestrictRealtime=yes
  RestrictSUIDSGID=yes
  LockPersonality=yes
  MemoryDenyWriteExecute=yes
  SystemCallArchitectures=native
  SystemCallFilter=@system-service
  UMask=0027
  TasksMax=512

# With this, the exporter can be set up while the other packages are still being installed.
__prometheus_first_packages:
  names: "{{ ['prometheus-node-exporter'] if groups['prometheus'] | default([]) else [] }}"
  idle: {prometheus-node-exporter: [prometheus-node-exporter.service]}
__prometheus_own_packages: >-
  {{ (__prometheus_missing_exporters if groups['prometheus'] | default([]) else [])
     + (__prometheus_packages + (['haproxy'] if platform_dashboards | bool else [])
        if 'prometheus' in group_names else []) }}
# Each has a service of its own name.
__prometheus_later_packages:
  names: "{{ __prometheus_own_packages }}"
  idle: >-
    {{ dict(__prometheus_own_packages
            | zip(__prometheus_own_packages | map('regex_replace', '$', '.service') | batch(1))) }}

# The trees of files that read the applications. If only those have changed, the engine writes the trees that are due.
__prometheus_due_trees: >-
  {{ (['collector'] if __prometheus_on.service_metrics and groups['prometheus'] | default([]) else [])
     + (['prometheus'] + ['uptime'] * __prometheus_on.uptime + ['dashboards'] * __prometheus_on.page
        if 'prometheus' in group_names else []) }}
__prometheus_app_trees:
  collector:
    name: collector
    tree: collector
    reactions:
      - paths: [^/etc/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-watch-collector.service]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0",
                platform-watch-collector.service]
  prometheus:
    before:
      - name: prometheus-private
        tree: private
        owner: "{{ __prometheus_user }}"
        group: "{{ __prometheus_user }}"
        mode: "0400"
        validate:
          etc/prometheus/platform/routing.yml: [amtool, check-config, "%s"]
        reactions:
          - paths: [/platform/routing\.yml$]
            command: [systemctl, try-reload-or-restart, prometheus-alertmanager.service]
    # It has the alerts of applications, and Prometheus does not start with a rule that it cannot read.
    validate:
      etc/prometheus/platform/rules/tiers.yml:
        [/bin/sh, -c, '! command -v promtool > /dev/null || promtool check rules --lint=none "$0"', "%s"]
    reactions:
      # The cluster reads its authorities at the start only.
      - paths: [/platform/cluster\.yml$]
        command: [/bin/sh, -c, "systemctl daemon-reload && systemctl try-restart prometheus-alertmanager.service"]
      - paths: [/platform/prometheus\.yml$, /platform/rules/]
        command: [systemctl, try-reload-or-restart, prometheus.service]
      - paths: [/platform/(probes\.yml|ca\.crt)$]
        command: [systemctl, try-reload-or-restart, prometheus-blackbox-exporter.service]
      # Certificates and passwords are read again for each connection.
      - paths: [^/etc/systemd/system/]
        command: [/bin/sh, -c,
                  "systemctl daemon-reload && systemctl try-restart {{ __prometheus_packages | join(' ') }}"]
      - paths: []
        command: "{{ __platform_start + __prometheus_packages }}"
        holds: "{{ __platform_are_running + __prometheus_packages }}"
  uptime:
    name: uptime
    tree: uptime
    directories:
      - {path: "{{ __prometheus_reports }}"}
      - {path: "{{ __prometheus_reports }}/uptime", owner: "{{ __prometheus_user }}"}
    reactions:
      - paths: [^/etc/]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0", platform-watch-uptime.timer]
        holds: [/bin/sh, -c, "systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0",
                platform-watch-uptime.timer]
  dashboards:
    name: dashboards
    tree: dashboards
    files_from: __prometheus_dashboard_files
