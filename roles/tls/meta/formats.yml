---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
tls_ca_days: [1, 36500]
tls_leaf_days: [0.001, 36500]
tls_check_seconds: [5, 43200]
tls_acme_dns_script: text
tls_acme_email: email
tls_acme_names: certificate_name
