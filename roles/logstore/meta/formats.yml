---
# SPDX-License-Identifier: GPL-3.0-or-later
# Formats of this role's options, see docs/validation.md.
logstore_retention_days: [1, 36500]
logstore_max_mib: [16, 100000000]
logstore_audit_retention_days: [1, 36500]
logstore_audit_max_mib: [16, 100000000]
logstore_buffer_mib: [16, 1000000]
