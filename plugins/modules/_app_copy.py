#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes a request to the backup host's program for release tests and previews."""

from __future__ import annotations

DOCUMENTATION = "{module: _app_copy, short_description: Private, description: It may change.}"

import json
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule

PROGRAM = "/usr/local/sbin/platform-copy"
MAKES_COPY = ("test", "up", "beside")


def main() -> t.NoReturn:
    arguments = {"do": {"type": "str", "required": True}, "request": {"type": "str", "no_log": True}}
    module = MaskingModule(argument_spec=arguments, supports_check_mode=True)
    if not os.path.exists(PROGRAM):
        module.fail_json(msg="The backup host cannot run copies yet. Run playbooks/backup_host.yml.")
    command = [PROGRAM, "request"]
    if module.params["do"] in MAKES_COPY:
        # It goes on if the connection is lost. By its name, playbooks/restore.yml ends it as it ends a drill.
        unit = f"--unit=platform-backup-drill-copy-{os.getpid()}"
        command = ["systemd-run", "--quiet", "--collect", "--wait", "--pipe", "--nice=10", unit, *command]
    code, out, err = module.run_command(command, data=module.params["request"])
    if code or not out:
        module.fail_json(msg=err.strip() or "platform-copy was stopped, perhaps by a restore. Run this again.")
    module.exit_json(changed=False, answer=json.loads(out))


if __name__ == "__main__":
    main()
