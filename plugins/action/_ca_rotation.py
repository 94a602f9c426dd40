# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the replacement of the private CA to its next phase.

In `trust` both CAs are trusted and the old one issues. In `leaves` the new one issues, and in `forget` only the new one
is trusted. The phase follows from the CA's files, so the next run continues a killed one. The old certificate and key
are kept in retired/. A CA whose key is lost is replaced in the same way.
"""

from __future__ import annotations

import datetime
import hashlib
import os
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CertificateError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.rotation import PHASES, next_files, phase_of

ARGUMENTS = {
    "completed": {"type": "str", "choices": list(PHASES), "required": True},
    "ca_certificate": {"type": "path", "required": True},
    "ca_key": {"type": "path", "required": True},
    "passphrase": {"type": "str", "required": True, "no_log": True},
    "common_name": {"type": "str", "required": True},
    "days": {"type": "int", "default": 3650},
}


class ActionModule(ActionBase):
    """Takes a rotation a phase on, in the process of the controller; no module is executed."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        try:
            certificates, keys = read_file(args["ca_certificate"]), read_file(args["ca_key"]) or b""
            if certificates is None:
                raise CertificateError(f"there is no {args['ca_certificate']}; playbooks/tls.yml makes the first CA.")
            phase = phase_of(certificates, keys, args["passphrase"])
            if phase != args["completed"]:
                result.update(changed=False, phase=phase)
                return result
            if not self._task.check_mode:
                self._advance(args, certificates, keys)
        except CertificateError as exc:
            raise AnsibleActionFail(f"ca_rotation: {exc}") from exc
        except OSError as exc:
            raise AnsibleActionFail(f"ca_rotation: {exc.filename or ''}: {exc.strerror}.") from exc
        result.update(changed=True, phase=PHASES[(PHASES.index(phase) + 1) % len(PHASES)])
        return result

    def _advance(self, args: dict[str, t.Any], certificates: bytes, keys: bytes) -> None:
        now = datetime.datetime.now(datetime.UTC)
        wanted = next_files(certificates, keys, args["passphrase"], args["common_name"], args["days"], now)
        if wanted.aside:
            folder = os.path.join(os.path.dirname(args["ca_certificate"]), "retired")
            os.makedirs(folder, 0o700, exist_ok=True)
            self._write(os.path.join(folder, f"ca-{hashlib.sha256(wanted.aside).hexdigest()[:12]}.pem"), wanted.aside, "0600")
        # A key is there before its certificate: whoever is killed between the two is taken for not having begun.
        if wanted.keys != keys:
            self._write(args["ca_key"], wanted.keys, "0600")
        if wanted.certificates != certificates:
            self._write(args["ca_certificate"], wanted.certificates, "0644")

    def _write(self, path: str, content: bytes, mode: str) -> None:
        write_file(path, TreeFile(os.path.basename(path), content, mode, secret=mode == "0600"), None)
