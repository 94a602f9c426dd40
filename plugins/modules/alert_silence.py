#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: alert_silence
short_description: Keep the alerts about one thing quiet for a while
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Makes a silence in Prometheus' Alertmanager, or ends one.
  - Runs on the controller, in Ansible's own process, whatever host the task is for, as a rollout does this twice for each member.
  - An Alertmanager that does not answer or refuses is a warning and no failure.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is asked.
  idempotent:
    support: partial
    description: Ending a silence twice changes nothing; making one twice makes two.
options:
  url:
    description: Address of Alertmanager, without a path.
    type: str
    required: true
  state:
    description: V(made) makes a silence, V(expired) ends the silence O(id).
    type: str
    choices: [made, expired]
    default: made
  id:
    description: The silence to end, as V(made) returned it.
    type: str
  labels:
    description: Labels and their values. Alerts that have all of them are silent. Needed for V(made).
    type: dict
  seconds:
    description: How long the silence lasts where nobody ends it.
    type: int
    default: 900
  comment:
    description: Why, for a person.
    type: str
    default: ""
  created_by:
    description: Who asks, for a person.
    type: str
    default: ansible
  username:
    description: Name for basic authentication.
    type: str
  password:
    description: Password for basic authentication.
    type: str
  ca_file:
    description: File on the controller with the CA certificates that are trusted; the system's where it is not given.
    type: path
seealso:
  - name: Alertmanager's API
    description: What is asked of it.
    link: https://prometheus.io/docs/alerting/latest/management_api/
"""

EXAMPLES = r"""
- name: Keep the alerts about a member quiet
  novacorrente.platform.alert_silence:
    url: https://ops1.example.org:9093
    labels:
      member: data1
    comment: The member is updated.
  register: silence

- name: End the silence
  novacorrente.platform.alert_silence:
    url: https://ops1.example.org:9093
    state: expired
    id: "{{ silence.id }}"
"""

RETURN = r"""
id:
  description: The silence that holds now; empty where none was made, or it was ended.
  returned: always
  type: str
  sample: 0b0a3c1e-5a3f-4a57-8a1c-7d1f6a1f0d11
"""
