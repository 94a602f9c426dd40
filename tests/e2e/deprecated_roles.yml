---
# SPDX-License-Identifier: GPL-3.0-or-later
# Part of the lab's inventory with EXAMPLE=roles: a second Community member, kept equal by the role applier.
all:
  children:
    neo4j:
      hosts: {data4: {}}
