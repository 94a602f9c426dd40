---
# The exporter logs an error without this file.
auth_modules: {}
