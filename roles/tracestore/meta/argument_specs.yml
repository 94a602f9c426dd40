---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Keep and show traces with Zipkin
    description:
      - Runs the OpenTelemetry Collector and Zipkin on the Prometheus hosts.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      tracestore_memory_mib:
        type: int
        description:
          - Memory limit of Zipkin, which decides how many spans it keeps. By default 384, or 288 on a small host.
