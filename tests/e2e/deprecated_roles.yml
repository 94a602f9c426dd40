---
# SPDX-License-Identifier: GPL-3.0-or-later
# Part of the lab's inventory with EXAMPLE=roles: a second Community member, kept equal by the role applier.
all:
  vars:
    # With these, the load of the fault tests is too much for two processors. The tests of monitoring turn them on.
    platform_central_logs: false
    platform_traces: false
  children:
    neo4j:
      hosts: {data4: {}}
