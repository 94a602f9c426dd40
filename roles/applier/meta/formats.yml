---
# SPDX-License-Identifier: GPL-3.0-or-later
# Formats of this role's options, see docs/validation.md.
neo4j_applier_image: word
neo4j_applier_memory_mib: [8, 1048576]
