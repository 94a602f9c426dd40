#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: image_scan
short_description: Write SBOMs of images, and check their vulnerabilities and signatures
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Runs skopeo, Syft, OSV-Scanner and cosign on the controller, whatever host the task is for. Registries are reached with the platform's logins.
  - An image that is refused does not fail the task. It is in RV(problems), as is one that could not be checked.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: It scans and writes its reports all the same.
  idempotent:
    support: full
    description: No host is changed.
options:
  images:
    description: References of the images. By default those that the inventory's tiers and applications name.
    type: list
    elements: str
  tier:
    description: Without O(images), take those of this tier alone.
    type: str
    default: ""
  known:
    description: References with digests that are not checked.
    type: list
    elements: str
    default: []
  ignored:
    description: Patterns of repositories that are not checked.
    type: list
    elements: str
    default: []
  severity:
    description: The lowest severity that counts.
    type: str
    choices: [low, medium, high, critical]
    default: high
  unfixed:
    description: Whether vulnerabilities without a fix count.
    type: bool
    default: false
  unrated:
    description: Whether vulnerabilities without a CVSS score count.
    type: bool
    default: true
  waivers:
    description: As C(image_scan_waivers) of the role C(image_scan).
    type: list
    elements: dict
    default: []
  signatures:
    description: As C(image_scan_signatures) of the role C(image_scan).
    type: list
    elements: dict
    default: []
  architecture:
    description: Which variant of an image is scanned.
    type: str
    default: amd64
  reports:
    description: Directory on the controller for the SBOM and the result of each image.
    type: path
    required: true
  database:
    description: Directory on the controller with the databases of OSV-Scanner.
    type: path
    required: true
  database_days:
    description: Age in days above which a database is stale.
    type: int
    default: 7
  update_database:
    description: Whether the databases are fetched first.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Scan an image
  novacorrente.platform.image_scan:
    images: [registry.example.org/team/shop:1.4.2]
    reports: /srv/reports/images
    database: /var/cache/advisories
  register: scanned
"""

RETURN = r"""
images:
  description: For each image that was checked its C(image), C(sbom), C(problems), and the vulnerabilities that are C(waived) or C(tolerated).
  returned: success
  type: list
  elements: dict
problems:
  description: Why images are refused, one line for each reason.
  returned: success
  type: list
  elements: str
"""
