---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
prometheus_retention_days: [1, 36500]
prometheus_retention_size: prometheus_size
prometheus_memory_max: systemd_size
