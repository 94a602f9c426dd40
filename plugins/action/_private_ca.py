# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the private CA on the controller, unless it exists. It uses a key that a killed run has left."""

from __future__ import annotations

import datetime
import os
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki import rotation
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CertificateError, load_key

ARGUMENTS = {
    "ca_certificate": {"type": "path", "required": True},
    "ca_key": {"type": "path", "required": True},
    "passphrase": {"type": "str", "required": True, "no_log": True},
    "common_name": {"type": "str", "required": True},
    "days": {"type": "int", "default": 3650},
}
# X.509's limit for a common name.
LONGEST_NAME = 64


def write(path: str, content: bytes, mode: str) -> None:
    os.makedirs(os.path.dirname(os.path.abspath(path)), 0o700, exist_ok=True)
    write_file(path, TreeFile(os.path.basename(path), content, mode, secret=mode == "0600"), None)


def make(args: t.Mapping[str, t.Any]) -> None:
    """The key is written first, so a certificate never lacks it."""
    key = read_file(args["ca_key"])
    if not key:
        key = rotation.new_key(args["passphrase"])
        write(args["ca_key"], key, "0600")
    now = datetime.datetime.now(datetime.UTC)
    certificate = rotation.self_signed(load_key(key, args["passphrase"]), args["common_name"], args["days"], now)
    write(args["ca_certificate"], certificate, "0644")


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if os.path.exists(args["ca_certificate"]):
            return {**result, "changed": False, "made": False}
        if not 0 < len(args["common_name"].encode()) <= LONGEST_NAME:
            name = args["common_name"]
            raise AnsibleActionFail(f"private_ca: common_name is {name!r}. Accepted are 1 to {LONGEST_NAME} bytes.")
        try:
            if not self._task.check_mode:
                make(args)
        except CertificateError as error:
            raise AnsibleActionFail(f"private_ca: {error}") from error
        except OSError as error:
            raise AnsibleActionFail(f"private_ca: {error.filename or ''}: {error.strerror}.") from error
        return {**result, "changed": True, "made": True}
