#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: app_command
short_description: Run a command of an application's release
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Runs one of the commands of a release to its end, beside the running member, and removes its containers.
  - A success of V(before_deploy) or V(after_deploy) is recorded on this host, so it is not run again for the release.
  - Nothing is run for a release that lacks the command.
  - Where an interrupted run left the command running, this waits for its end before it starts again. A migration is not cut off halfway.
  - The output in the result has no secret of this host's releases.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: Nothing is run.
requirements:
  - Docker Engine with the Compose plugin (v2) on the host
options:
  tier:
    description: Name of the application.
    type: str
    required: true
  release:
    description: Name of the release.
    type: str
    required: true
  key:
    description: The key of the application that has the command.
    type: str
    choices: [before_deploy, smoke_test, after_deploy, before_rollback, after_restore]
    default: before_deploy
    version_added: 0.5.0
  timeout:
    description: Seconds after which the command is stopped, and has failed.
    type: int
    default: 1800
"""

EXAMPLES = r"""
- name: Run before_deploy
  novacorrente.platform.app_command:
    tier: backend
    release: 0c9e1f2a3b4c5d6e
"""

RETURN = r"""
output:
  description: The last lines that the command wrote.
  returned: when the command ran
  type: str
started:
  description: Whether the command's container has run.
  returned: when the command has failed
  type: bool
  version_added: 0.6.0
"""

import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.redaction import advice, shown
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import ROOT, TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import EFFECTS
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

LINES = 30
NOT_STARTED = "could not be started"
ONCE = ("before_deploy", "after_deploy")


class Command:
    """The Compose project in which the command runs."""

    def __init__(self, releases: Releases, release: str, key: str) -> None:
        self.project = f"{releases.tier}-once"
        self.container = f"{self.project}-app"
        self.file = os.path.join(releases.path(release), f"{key}.yml")

    def compose(self, *words: str) -> docker.Answer:
        return docker.run("compose", "--project-name", self.project, "--file", self.file, *words, merged=True)

    def clear(self) -> None:
        docker.run("stop", self.container)
        docker.run("rm", "--force", "--volumes", self.container)
        self.compose("down", "--remove-orphans")

    def run(self, timeout: int) -> tuple[str, str]:
        """Why it failed, if it did, and what it wrote."""
        docker.run("wait", self.container, timeout=timeout)
        self.clear()
        try:
            code, said, err = self.compose("run", "--detach", "--name", self.container, "-T", "app")
            if code != 0:
                return NOT_STARTED, said + err
            code, status, _err = docker.run("wait", self.container, timeout=timeout)
            output = docker.run("logs", "--tail", str(LINES), self.container, merged=True).out
            if code == docker.TIMED_OUT:
                return f"did not end within {timeout} s (before_deploy_seconds)", output
            return ("" if (code, status.strip()) == (0, "0") else f"ended with code {status.strip()}"), output
        finally:
            self.clear()


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "tier": {"type": "str", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
            "release": {"type": "str", "required": True},
            "key": {"type": "str", "choices": list(EFFECTS), "default": "before_deploy"},
            "timeout": {"type": "int", "default": 1800},
        },
        supports_check_mode=True,
    )
    params = module.params
    releases, release = Releases(params["root"], params["tier"]), params["release"]
    key, command = params["key"], Command(releases, release, params["key"])
    # Only the last one counts: a release that comes again after another one meets other data.
    marker = os.path.join(releases.base, key.replace("_", "-"))
    if key == "before_rollback" and releases.is_of_role(release):
        cause = f"The older release of {params['tier']} is from before its role became a preset"
        module.fail_json(msg=f"{cause}, so nothing was rolled back. Deploy its image and settings instead.")
    due = read_file(marker) != release.encode() and (key == "before_deploy" or os.path.exists(command.file))
    if module.check_mode or not due:
        module.exit_json(changed=due)
    journal = Journal(params["root"])
    journal.claim()
    failure, output = command.run(params["timeout"])
    output = shown(output, params["root"]).strip()
    if failure:
        hints = advice(output, releases.recorded(release).get("hints", {}))
        cause = f"{key} {failure}. {EFFECTS[key].format(tier=params['tier'])}"
        message = f"{cause}{hints}\nLast lines of its output:\n{output}"
        module.fail_json(msg=message, output=output, started=failure != NOT_STARTED)
    if key in ONCE:
        write_file(marker, TreeFile(os.path.basename(marker), release.encode(), "0644"), ROOT)
    journal.note(key, tier=params["tier"], release=release)
    module.exit_json(changed=True, output=output)


if __name__ == "__main__":
    main()
