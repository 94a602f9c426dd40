---
# SPDX-License-Identifier: GPL-3.0-or-later
# Formats of this role's options, see docs/validation.md.
logsearch_memory_mib: [128, 1000000]
