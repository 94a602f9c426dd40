---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
logstore_retention_days: 14
logstore_max_mib: 2048
logstore_audit_retention_days: 400
logstore_audit_max_mib: 1024
logstore_buffer_mib: 256
