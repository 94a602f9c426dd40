---
# SPDX-License-Identifier: GPL-3.0-or-later
# Formats of this role's options, see docs/validation.md.
tracestore_memory_mib: [256, 1000000]
