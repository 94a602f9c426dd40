#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: image_lock
short_description: Record the digests of an inventory's images
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Resolves the tags of the images that the inventory's tiers need, builds those without an official image, and writes C(group_vars/all/images.lock.yml).
  - Runs on the controller, in Ansible's own process. It builds with Docker, there or on a host.
    C(playbooks/images.yml) uses it.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is resolved, built or written.
  idempotent:
    support: full
    description: An image keeps its digest until its source changes or O(update) names it.
options:
  inventory:
    description: The inventory's directory.
    type: path
    required: true
  sources:
    description: Sources by image name, as in C(registry_sources).
    type: dict
    default: {}
  registry:
    description: The platform's own registry, as C(host:port).
    type: str
    default: ""
  push_to:
    description: A registry and a path that built images are pushed to, in place of O(registry).
    type: str
    default: ""
  architecture:
    description: The architecture that images are built for.
    type: str
    choices: [amd64, arm64]
    default: amd64
  update:
    description: Names of images to resolve or build again, or V(all). A list, or a text with commas.
    type: raw
    default: []
  application:
    description: Of the applications that have C(build) and changed files, build only this one.
    type: str
    default: ""
  build_on:
    description: Where to build, as in C(registry_build_on).
    type: str
    default: auto
  build_memory:
    description: The memory of a build's step on a host, as in C(registry_build_memory).
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Lock the images
  novacorrente.platform.image_lock:
    inventory: "{{ inventory_dir }}"
    push_to: ghcr.io/team
  run_once: true
"""

RETURN = r"""
images:
  description: The references by name, as C(platform_images) has them.
  returned: success
  type: dict
needs_docker:
  description: The host that would build, and lacks Docker.
  returned: failure for that reason
  type: str
resolved:
  description: The images that were resolved or built, or in check mode would be.
  returned: success
  type: list
  elements: str
"""
