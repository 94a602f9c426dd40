# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one of a release's commands to its end, beside the running member."""

from __future__ import annotations

import os

from ansible.module_utils.basic import AnsibleModule

from .._base import docker
from .._base.files import Json
from .._base.journal import Journal
from .._base.redaction import advice, shown
from .._base.tree import ROOT, TreeFile, read_file, write_file
from .._release.model import EFFECTS
from .._release.on_disk import Releases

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


def run(module: AnsibleModule, tier: str, root: str, release: str, key: str, timeout: int) -> Json:
    """Runs the command ``key``, unless the release lacks it or has passed it here. The `output` has no secret.

    It first waits for a command that an interrupted run has left, so that no migration is cut off halfway.
    """
    releases = Releases(root, tier)
    command = Command(releases, release, key)
    # Only the last one counts: a release that comes again after another one meets other data.
    marker = os.path.join(releases.base, key.replace("_", "-"))
    if key == "before_rollback" and releases.is_of_role(release):
        cause = f"The older release of {tier} is from before its role became a preset"
        return {"failed": True, "msg": f"{cause}, so nothing was rolled back. Deploy its image and settings instead."}
    due = read_file(marker) != release.encode() and (key == "before_deploy" or os.path.exists(command.file))
    if module.check_mode or not due:
        return {"changed": due}
    journal = Journal(root)
    journal.claim()
    failure, output = command.run(timeout)
    output = shown(output, root).strip()
    if failure:
        hints = advice(output, releases.recorded(release).get("hints", {}))
        cause = f"{key} {failure}. {EFFECTS[key].format(tier=tier)}"
        message = f"{cause}{hints}\nLast lines of its output:\n{output}"
        return {"failed": True, "msg": message, "output": output, "started": failure != NOT_STARTED}
    if key in ONCE:
        write_file(marker, TreeFile(os.path.basename(marker), release.encode(), "0644"), ROOT)
    journal.note(key, tier=tier, release=release)
    return {"changed": True, "output": output}
