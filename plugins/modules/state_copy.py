#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: state_copy
short_description: Read or replace a host's copy of the controller's state
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - The copy is an encrypted text, which this module does not open. M(novacorrente.platform.state) uses it.
  - The copy is replaced atomically, and only if it is still the one that the caller has read.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is written.
  idempotent:
    support: full
    description: The same copy is not written again.
  platform:
    support: full
    platforms: posix
    description: Any host with Python.
options:
  root:
    description: The platform's directory.
    type: path
    default: /srv/platform
  content:
    description: The new copy. Without it the copy is only read.
    type: str
  replaces:
    description: The SHA-256 of the copy that O(content) replaces. Empty where there was none.
    type: str
    default: ""
  reports:
    description: Files to write below C(.state/reports) instead, in base64 by their paths.
    type: dict
    version_added: 0.3.0
"""

EXAMPLES = r"""
- name: Read the copy
  novacorrente.platform.state_copy:
"""

RETURN = r"""
content:
  description: The copy that the host has now. Empty where it has none.
  returned: success
  type: str
"""

import base64
import hashlib
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.locks import locked
from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._base.reports import remove_old_runs
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file


def read(path: str) -> str:
    return (read_file(path) or b"").decode("ascii", "replace")


def replace(path: str, content: str, replaces: str) -> bool:
    os.makedirs(os.path.dirname(os.path.dirname(path)), 0o755, exist_ok=True)
    os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
    with locked(f"{path}.lock"):
        before = read(path)
        if before == content or (hashlib.sha256(before.encode()).hexdigest() if before else "") != replaces:
            return False
        write_file(path, TreeFile("copy", content.encode(), "0600"), None)
        return True


def store_reports(folder: str, files: dict[str, str]) -> None:
    os.makedirs(folder, 0o700, exist_ok=True)
    remove_old_runs(os.path.join(folder, "reports"))
    for name, content in files.items():
        path = os.path.join(folder, "reports", name)
        os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
        write_file(path, TreeFile(name, base64.b64decode(content), "0600"), None)


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "root": {"type": "path", "default": "/srv/platform"},
            "content": {"type": "str"},
            "replaces": {"type": "str", "default": ""},
            "reports": {"type": "dict"},
        },
        supports_check_mode=True,
        # The host's log is no place for the copy.
        no_log=True,
    )
    path = os.path.join(module.params["root"], ".state", "copy")
    try:
        if module.params["reports"] is not None:
            if not module.check_mode:
                store_reports(os.path.dirname(path), module.params["reports"])
            module.exit_json(changed=bool(module.params["reports"]), content="")
        changed = bool(module.params["content"]) and not module.check_mode and replace(path, module.params["content"], module.params["replaces"])
        module.exit_json(changed=changed, content=read(path))
    except OSError as error:
        module.fail_json(msg=f"{path}: {error.strerror}.")


if __name__ == "__main__":
    main()
