---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
frontend_enabled: true
frontend_image: "{{ platform_images.frontend }}"
frontend_memory_mib: 128
frontend_cpus: 1.0
