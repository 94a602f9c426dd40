---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
tracestore_memory_mib: "{{ __platform_catalog.tracestore.limits.tracestore_memory_mib | default(384) | int }}"
