#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: alert_mail
short_description: Send a plain text e-mail through a verified server
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Sends one message. Unlike C(community.general.mail) it verifies the server's certificate and name before it logs in.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: none
    description: The task is skipped.
  idempotent:
    support: none
    description: Each run sends a message.
options:
  host:
    description: The mail server.
    type: str
    required: true
  port:
    description: Its port.
    type: int
    default: 587
  security:
    description: How the connection is secured. With V(starttls) nothing is sent to a server that does not offer it.
    type: str
    choices: [starttls, tls, none]
    default: starttls
  ca_file:
    description: Certificates that the server's own is checked with. By default the system's.
    type: path
  username:
    description: User at the server. Without it there is no login.
    type: str
  password:
    description: The user's password.
    type: str
  domain:
    description: Name with which the server is greeted, and the domain of the C(Message-ID).
    type: str
    required: true
  sender:
    description: Address of the sender.
    type: str
    required: true
  to:
    description: Addresses of the recipients.
    type: list
    elements: str
    required: true
  subject:
    description: The subject.
    type: str
    required: true
  body:
    description: The text.
    type: str
    required: true
  timeout:
    description: Seconds that the server has for each answer.
    type: float
    default: 10.0
"""

EXAMPLES = r"""
- name: Notify the operators
  novacorrente.platform.alert_mail:
    host: smtp.example.org
    domain: data.example.org
    sender: pipeline@data.example.org
    to: [operations@example.org]
    subject: Rollout succeeded
    body: All members run the new release.
  delegate_to: localhost
"""

RETURN = r"""
refused:
  description: Recipients that the server refused while it accepted others.
  returned: success
  type: list
  elements: str
  sample: []
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.mail import reason_of, send
from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "host": {"type": "str", "required": True},
            "port": {"type": "int", "default": 587},
            "security": {"type": "str", "choices": ["starttls", "tls", "none"], "default": "starttls"},
            "ca_file": {"type": "path"},
            "username": {"type": "str"},
            "password": {"type": "str", "no_log": True},
            "domain": {"type": "str", "required": True},
            "sender": {"type": "str", "required": True},
            "to": {"type": "list", "elements": "str", "required": True},
            "subject": {"type": "str", "required": True},
            "body": {"type": "str", "required": True},
            "timeout": {"type": "float", "default": 10.0},
        },
    )
    try:
        refused = send(module.params)
    except (OSError, ValueError) as error:
        module.fail_json(msg=f"No mail was sent through {module.params['host']}: {reason_of(error)}.")
    module.exit_json(changed=False, refused=refused)


if __name__ == "__main__":
    main()
