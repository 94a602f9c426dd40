---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
prometheus_retention_days: [1, 36500]
prometheus_retention_size: prometheus_size
prometheus_memory_max: systemd_size
prometheus_portal_port: [1024, 65535]
prometheus_grafana_image: word
prometheus_grafana_memory_mib: [128, 1000000]
prometheus_grafana_plugins: word
prometheus_oncall_shift_days: [1, 366]
prometheus_oncall_time_zone: time_zone
prometheus_oncall_escalation_minutes: [1, 1440]
prometheus_oncall_alerts: name
prometheus_uptime_objective: [50, 99.999]
prometheus_uptime_objectives: [50, 99.999]
prometheus_uptime_address: word
