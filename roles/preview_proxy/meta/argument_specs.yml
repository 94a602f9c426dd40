---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Let the edge reach previews, behind a login
    description:
      - Runs nginx on the first backup host, if C(platform_preview_domain) is set.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options: {}
