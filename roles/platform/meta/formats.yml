---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
platform_root: path
platform_address: address
platform_s3_address: word
platform_registry: registry
platform_registry_username: name
platform_prometheus_username: name
platform_ca_certificate: text
platform_leaf_certificate: text
platform_leaf_key: text
platform_alert_smtp_host: word
platform_alert_smtp_port: port
platform_people.keys: text
platform_job_timeout: [1, 604800]
platform_traces_endpoint: url
platform_traces_ratio: [0, 1]
platform_health_check_factor: [1, 60]
platform_max_header_kib: [8, 256]
