---
# SPDX-License-Identifier: GPL-3.0-or-later
# Formats of this role's options, see docs/validation.md.
healing_after_seconds: [10, 86400]
healing_start_seconds: [10, 86400]
healing_restarts: [1, 100]
healing_window_minutes: [1, 10080]
healing_excluded: name
