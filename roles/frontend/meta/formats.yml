---
# SPDX-License-Identifier: GPL-3.0-or-later
# Formats of this role's options, see docs/validation.md.
frontend_image: word
frontend_memory_mib: [8, 1048576]
