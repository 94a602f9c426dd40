---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Restart containers that stay unhealthy
    description:
      - Runs a healer on each host. The role C(prometheus) includes it if C(platform_self_healing) is on.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      healing_after_seconds:
        type: int
        default: 60
        description: Seconds that a container must have failed before it is restarted. Its own health check must have used up its retries, too.
      healing_start_seconds:
        type: int
        default: 600
        description: The same for a container that has not been healthy since it started.
      healing_restarts:
        type: int
        default: 3
        description: Restarts of a container within O(healing_window_minutes). After them a person is paged, and it is left alone.
      healing_window_minutes:
        type: int
        default: 60
        description: Minutes for which a restart counts.
      healing_excluded:
        type: list
        elements: str
        default: []
        description: Tiers and applications that are never restarted.
