---
__prometheus_required_facts: [ansible_local]
# What facts.d/platform.fact of the role host tells; nothing before its first run.
__prometheus_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"
__prometheus_packages: [prometheus, prometheus-alertmanager, prometheus-blackbox-exporter]
__prometheus_settings: /etc/prometheus/platform
# The packages' user. A dry run on a bare host does not have it.
__prometheus_user: "{{ 'root' if ansible_check_mode and __prometheus_installed is changed else 'prometheus' }}"
__prometheus_tiers: "{{ __platform_catalog | novacorrente.platform.monitoring(groups=groups, hostvars=hostvars, variables=__platform_port_variables) }}"
# How alerts are told of. Templates of Alertmanager.
__prometheus_alert_title: !unsafe '[{{ .CommonLabels.platform }}] {{ .Status }}: {{ .GroupLabels.alertname }}{{ with .GroupLabels.tier }} ({{ . }}){{ end }}'
__prometheus_alert_text: !unsafe "{{ range .Alerts }}{{ .Labels.severity }}: {{ .Annotations.summary }}\n{{ end }}"
# The same for Slack, which reads <!channel> and <url|text> as markup.
__prometheus_chat_escape: ' | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"'
__prometheus_chat_title: "{{ __prometheus_alert_title | regex_replace(__prometheus_chat_value, __prometheus_chat_escaped) }}"
__prometheus_chat_text: "{{ __prometheus_alert_text | regex_replace(__prometheus_chat_value, __prometheus_chat_escaped) }}"
__prometheus_chat_value: '(?<=[{] )([.][\w.]*)'
__prometheus_chat_escaped: '\1{{ __prometheus_chat_escape }}'
# A public certificate of the edge is not of the private CA.
__prometheus_edge_is_public: "{{ (platform_pki_dir ~ '/acme/platform.pem') is file
  or __prometheus_edges[:1] | map('extract', hostvars, 'edge_certificate') | select('defined') | list | length > 0 }}"
__prometheus_edges: "{{ __platform_catalog.values() | selectattr('kind', 'eq', 'edge') | map(attribute='hosts') | flatten }}"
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
