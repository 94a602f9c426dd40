#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: kubernetes_release
short_description: Deploy a release of an application to a Kubernetes cluster
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Does for an entry of C(platform_apps) on a cluster what M(novacorrente.platform.release) does on a host. The role C(app_kubernetes) calls it.
  - It runs on the controller, and uses server-side apply. Objects that a release no longer has are removed.
requirements:
  - The collection kubernetes.core and the Python package kubernetes, on the controller.
attributes:
  action:
    description: Has an action plugin that does all the work.
    support: full
  check_mode:
    description: Can run in check mode.
    support: full
    details: The API server makes a dry run of each object, unless the namespace does not exist yet.
  diff_mode:
    description: Shows what changes.
    support: full
    details: Secrets are named, and never shown.
options:
  state:
    description:
      - V(staged) compares the inventory with the cluster, and writes nothing. V(reported) only reads which releases the cluster has.
      - V(before_deploy) runs that command as a Job, once for each release.
      - V(smoke_test), V(after_deploy), V(before_rollback) and V(after_restore) run that command of O(release) as a Job.
      - V(command) runs O(argv) in the Job that the current release has for C(before_deploy).
      - V(active) applies O(release), and does not wait for its pods. V(reverted) applies the release before it.
      - V(retired) ends a switch, and removes old releases. V(proven) records the current release as the last known good one.
      - V(restricted) replaces the pods by ones that admit only the edge.
      - V(leftovers) lists the applications in O(cluster) that the inventory no longer has there. V(removed) removes one.
      - V(stopped) ends all its pods for a restore. V(noted) records which data the applications in O(cluster) have.
    type: str
    choices: [staged, before_deploy, active, reverted, retired, restricted, proven, reported, removed, leftovers,
              stopped, noted, smoke_test, after_deploy, before_rollback, after_restore, command]
    default: staged
  tier:
    description: Name of the application.
    type: str
    default: ''
  cluster:
    description:
      - A name in C(platform_kubernetes). By default the application's cluster.
      - For V(leftovers) and V(removed), also a cluster that has left the inventory and that the hosts still list.
    type: str
    default: ''
  release:
    description: The release to activate, the one that failed, or the one whose command runs.
    type: str
    default: ''
  recorded:
    description: Whether O(release) is taken from the cluster's records instead of the inventory, as in a rollback.
    type: bool
    default: false
  restarted:
    description: The pods are replaced unless they were started with this text, such as the name of a run.
    type: str
    default: ''
  set:
    description: Name of the release set, for O(state=proven).
    type: str
    default: ''
  argv:
    description: The program and its arguments, for O(state=command). Everybody who can read Jobs sees them.
    type: list
    elements: str
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Read which releases the cluster has
  novacorrente.platform.kubernetes_release:
    state: reported
    tier: backend
"""

RETURN = r"""
state:
  description: V(new), V(changed), V(drifted), V(reload) for new certificates or a new registry login only, or V(current).
  returned: unless O(state) runs a Job, or is V(removed), V(leftovers), V(stopped) or V(noted)
  type: str
reasons:
  description: What differs.
  returned: with RV(state)
  type: list
  elements: str
changes:
  description: Those of RV(reasons) that have another short wording, as M(novacorrente.platform.release) returns them.
  returned: when O(state=staged)
  type: list
  elements: dict
release:
  description: Name of the release that was staged or applied.
  returned: with RV(state)
  type: str
current:
  description: Name of the last release whose switch has ended.
  returned: with RV(state)
  type: str
proven:
  description: The release sets that passed their final gate, newest first.
  returned: with RV(state)
  type: list
  elements: dict
records:
  description: By application, what V(noted) has recorded.
  returned: for O(state=leftovers)
  type: dict
refusals:
  description: A message for each application that would go on without data that it has.
  returned: for O(state=leftovers)
  type: list
  elements: str
unrestricted:
  description: Whether the pods admit anyone, because the edge may not have its client certificate yet.
  returned: when O(state=staged)
  type: bool
leftovers:
  description:
    - Applications to remove, each with C(name), C(cluster), C(uses) and C(networks).
    - One with a C(warning) cannot be removed, because its cluster has left the inventory and cannot be asked.
  returned: when O(state=leftovers)
  type: list
  elements: dict
"""
