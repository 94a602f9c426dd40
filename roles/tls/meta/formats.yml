---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
tls_ca_days: [1, 36500]
tls_leaf_days: [1, 36500]
