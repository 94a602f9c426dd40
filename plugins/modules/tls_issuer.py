#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: tls_issuer
short_description: Make sure that no server shows a certificate of a CA
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Begins a TLS connection to each port, as a client that trusts O(ca_certificate) alone, and fails where a server's certificate verifies.
  - Asked before a CA is no longer trusted (C(playbooks/ca_rotation.yml)). Files say what a server should show, this says what it does.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is changed, in check mode too.
  idempotent:
    support: full
    description: Nothing is changed.
options:
  address:
    description: Address of the servers.
    type: str
    required: true
  ports:
    description: Their ports. One on which nothing listens is passed over.
    type: list
    elements: int
    required: true
  ca_certificate:
    description: Certificate of the CA as PEM text.
    type: str
    required: true
  timeout:
    description: Seconds that a server has to answer.
    type: float
    default: 10.0
"""

EXAMPLES = r"""
- name: Make sure that nothing shows a certificate of the old CA
  novacorrente.platform.tls_issuer:
    address: 192.0.2.31
    ports: [9000, 27017]
    ca_certificate: "{{ lookup('ansible.builtin.file', 'old-ca.crt') }}"
"""

RETURN = r"""
ports:
  description: The ports on which a server shows a certificate of the CA.
  returned: always
  type: list
  elements: int
  sample: [27017]
silent:
  description: By port, why what is shown there cannot be seen.
  returned: always
  type: dict
  sample: {"9000": "timed out"}
"""

import socket
import ssl
import typing as t

from ansible.module_utils.basic import AnsibleModule


def shows(context: ssl.SSLContext, address: str, port: int, timeout: float) -> bool:
    """Whether the server's certificate verifies. OSError where that cannot be seen."""
    try:
        with socket.create_connection((address, port), timeout) as connection, context.wrap_socket(connection):
            return True
    except (ConnectionRefusedError, ssl.SSLCertVerificationError):
        return False


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "required": True},
            "ports": {"type": "list", "elements": "int", "required": True},
            "ca_certificate": {"type": "str", "required": True},
            "timeout": {"type": "float", "default": 10.0},
        },
        supports_check_mode=True,
    )
    address = module.params["address"]
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # Names are not the question.
    context.check_hostname = False
    try:
        context.load_verify_locations(cadata=module.params["ca_certificate"])
    except (ssl.SSLError, ValueError):
        module.fail_json(msg="ca_certificate: is not a certificate in PEM form.")
    found = []
    silent = {}
    for port in module.params["ports"]:
        try:
            if shows(context, address, port, module.params["timeout"]):
                found.append(port)
        except OSError as exc:
            silent[str(port)] = str(exc)
    reasons = [f"port {port} shows a certificate of the CA" for port in found] + [f"port {port} cannot be checked: {why}" for port, why in silent.items()]
    if reasons:
        module.fail_json(msg=f"{address}: {'; '.join(reasons)}", ports=found, silent=silent)
    module.exit_json(changed=False, ports=found, silent=silent)


if __name__ == "__main__":
    main()
