---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
neo4j_applier_image: "{{ platform_images.api }}"  # noqa var-naming[no-role-prefix]
neo4j_applier_memory_mib: 192  # noqa var-naming[no-role-prefix]
neo4j_applier_cpus: 0.5  # noqa var-naming[no-role-prefix]
