---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
healing_after_seconds: 60
healing_start_seconds: 600
healing_restarts: 3
healing_window_minutes: 60
healing_excluded: []
