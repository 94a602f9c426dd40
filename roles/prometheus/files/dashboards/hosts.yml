---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Hosts and containers
panels:
  - title: Processor
    query: 1 - avg by (member) (rate(node_cpu_seconds_total{mode="idle"}[5m]))
    legend: "{member}"
    unit: percentunit
    needs: [platform_service_metrics]
  - title: Memory in use
    query: 1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes
    legend: "{member}"
    unit: percentunit
    needs: [platform_service_metrics]
  - title: Disk space in use
    query: 1 - node_filesystem_avail_bytes / (node_filesystem_size_bytes{fstype!="tmpfs"} > 0)
    legend: "{member} {mountpoint}"
    unit: percentunit
  - title: Busiest disk
    query: max by (member) (rate(node_disk_io_time_seconds_total[5m]))
    legend: "{member}"
    unit: percentunit
    needs: [platform_service_metrics]
    empty: A host that is a container may see no disks.
  - title: Network
    query: sum by (member) (rate(node_network_receive_bytes_total[5m]) + rate(node_network_transmit_bytes_total[5m]))
    legend: "{member}"
    unit: Bps
    needs: [platform_service_metrics]
  - title: Processors used by containers
    query: sum by (tier, member) (rate(platform_container_cpu_seconds_total[5m]))
    legend: "{tier} on {member}"
    needs: [platform_service_metrics]
  - title: Memory of containers against their limits
    query: platform_container_memory_bytes / platform_container_memory_limit_bytes
    legend: "{tier}/{service} on {member}"
    unit: percentunit
    needs: [platform_service_metrics]
  - title: Containers that exited in an hour
    query: sum by (tier) (increase(platform_container_restarts_total[1h]))
    legend: "{tier}"
    needs: [platform_service_metrics]
