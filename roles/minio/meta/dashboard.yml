---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: MinIO
panels:
  - title: Free space
    query: min(minio_cluster_capacity_usable_free_bytes)
    unit: bytes
  - title: Drives online
    query: min(minio_cluster_drive_online_total)
  - title: Nodes online
    query: min(minio_cluster_nodes_online_total)
  - title: Objects
    query: max(minio_cluster_usage_object_total)
    empty: There is no value before MinIO's first scan.
  - title: Requests
    query: sum by (api) (rate(minio_s3_requests_total[5m]))
    legend: "{api}"
    unit: reqps
    empty: There is no value without requests.
  - title: Server errors
    query: sum by (api) (rate(minio_s3_requests_5xx_errors_total[5m]))
    legend: "{api}"
    unit: reqps
    empty: No request has failed.
