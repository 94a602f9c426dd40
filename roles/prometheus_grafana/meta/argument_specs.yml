---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Run Grafana from your image
    description:
      - Runs Grafana with the platform's data sources and dashboards. It has not been tested with a real Grafana.
      - The role prometheus includes it, and has its variables.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options: {}
