# SPDX-License-Identifier: GPL-3.0-or-later
"""platform_canary_metrics for the example's API, as a user writes it."""

USERS = 'route!~"/health|/ready|/metrics"'
RATE = f"sum by (instance) (rate(api_requests_total{{{USERS}}}[$window]))"
ERRORS = f'sum by (instance) (rate(api_requests_total{{status=~"5..",{USERS}}}[$window]))'
BUCKETS = f"sum by (instance, le) (rate(api_request_duration_seconds_bucket{{{USERS}}}[$window]))"
SHARED = {"samples": RATE.replace("rate(", "increase("), "factor": 1.5, "fail_after": 180}
ERROR_RATIO = {"query": f"({ERRORS} or 0 * {RATE}) / {RATE}", "success_when": "<= 0.01", "fail_when": "> 0.05"}
P95 = {"query": f"histogram_quantile(0.95, {BUCKETS})", "success_when": "<= 0.05", "fail_when": "> 5"}
METRICS = {
    "api": [
        {"name": "error_ratio", **SHARED, **ERROR_RATIO, "offset": 0.005},
        {"name": "p95_seconds", **SHARED, **P95, "offset": 0.01, "fail_factor": 3},
    ]
}
