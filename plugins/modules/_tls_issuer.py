#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fails if a server still shows a certificate of a CA that is about to be distrusted."""

from __future__ import annotations

DOCUMENTATION = "{module: _tls_issuer, short_description: Private, description: It may change.}"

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
