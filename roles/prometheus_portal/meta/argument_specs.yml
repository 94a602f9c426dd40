---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Serve the monitoring pages behind one login
    description:
      - Runs HAProxy in front of Prometheus, Alertmanager, logs, traces and Grafana.
      - The role prometheus includes it, and has its variables.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options: {}
