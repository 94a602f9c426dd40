---
# SPDX-License-Identifier: GPL-3.0-or-later
# All tiers in the order of a rollout; playbooks/internal/roll_tiers.yml has the same order. Plays load this by `vars_files`: patterns of hosts can use it too.
all_tiers: [minio, redis, mongodb, neo4j, edge, api, worker, scheduler]
