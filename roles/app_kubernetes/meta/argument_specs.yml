---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Run an entry of platform_apps on Kubernetes
    description:
      - Compares the application that the variable C(tier) names with its cluster. The rollout includes this role once for each such application.
      - C(docs/guides/kubernetes.md) lists the keys.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options: {}
