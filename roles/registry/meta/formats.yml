---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
registry_directory: path
registry_memory_max: systemd_size
