---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Keep the logs of all hosts and containers, and an audit trail
    description:
      - Runs rsyslog as a store on the Prometheus hosts, and as a shipper on each host. The role C(prometheus) includes it if C(platform_central_logs) is on.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      logstore_retention_days:
        type: int
        default: 14
        description: Days that logs are kept.
      logstore_max_mib:
        type: int
        default: 2048
        description: Disk space for the files of the logs, and the same again for VictoriaLogs. The oldest are removed first.
      logstore_audit_retention_days:
        type: int
        default: 400
        description: Days that the audit trail is kept.
      logstore_audit_max_mib:
        type: int
        default: 1024
        description: Size of the audit trail above which an alert fires. It is never shortened for its size.
      logstore_buffer_mib:
        type: int
        default: 256
        description: Disk space on each host, for each store, for lines that wait while the store is down. Further lines are not sent.
