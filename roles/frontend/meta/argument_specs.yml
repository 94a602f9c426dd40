---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Run the dashboard of the example application
    description:
      - A preset of C(platform_apps). The group C(frontend) and the image of that name turn it on.
    author:
      - Nova Corrente platform team
    version_added: 0.5.0
    options:
      frontend_enabled:
        type: bool
        default: true
        description: Set it to false if the group C(frontend) is for something else.
      frontend_image:
        type: str
        default: "{{ platform_images.frontend }}"
        description: Image reference with digest. It serves the pages in plain HTTP on port 8080.
      frontend_memory_mib:
        type: int
        default: 128
        description: Memory limit in MiB.
      frontend_cpus:
        type: float
        default: 1.0
        description: Limit in CPUs.
