---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/dashboards.md.
title: Pipeline
panels:
  - title: Runs in an hour
    query: sum by (status) (increase(pipeline_runs_total[1h]))
    legend: "{status}"
  - title: Failed steps in an hour
    query: sum by (step) (increase(pipeline_errors_total[1h]))
    legend: "{step}"
  - title: Mean duration of a step
    query: sum by (step) (increase(pipeline_step_duration_seconds_sum[1d])) / (sum by (step) (increase(pipeline_step_duration_seconds_count[1d])) > 0)
    legend: "{step}"
    unit: s
    empty: There was no run for a day.
  - title: Busy workers
    query: sum(pipeline_worker_busy)
