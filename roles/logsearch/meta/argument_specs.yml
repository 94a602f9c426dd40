---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Search the central logs with VictoriaLogs
    description:
      - Runs VictoriaLogs on the Prometheus hosts, and passes it the lines of the log store.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      logsearch_memory_mib:
        type: int
        description:
          - Memory limit of VictoriaLogs. By default 512, or 192 on a small host.
