---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
logsearch_memory_mib: "{{ __platform_catalog.logsearch.limits.logsearch_memory_mib | default(512) | int }}"
