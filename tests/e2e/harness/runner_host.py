# SPDX-License-Identifier: GPL-3.0-or-later
"""A project whose host is GitHub's runner itself. The job `runner` of .github/workflows/ci.yml prepares the login."""

import contextlib
import os
import pathlib
import tempfile

from projects import Machine

from harness import app_images, support, user_project
from harness.app_site import Site


def address(environment=os.environ):
    """Empty unless this mode is asked for. A deployment replaces the machine's firewall, and nothing undoes that."""
    given = environment.get("E2E_RUNNER_ADDRESS", "")
    if given and (environment.get("RUNNER_ENVIRONMENT") != "github-hosted" or "ACT" in environment):
        raise RuntimeError(f"E2E_RUNNER_ADDRESS is {given}. It is accepted only on a runner that GitHub hosts.")
    return given


class RunnerSite(Site):
    def on_host(self, command, host=-1):
        return app_images.run("sudo", "sh", "-c", command)


@contextlib.contextmanager
def project(log):
    support.OUTPUT.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="e2e-") as home:
        login = {"ANSIBLE_PRIVATE_KEY_FILE": f"{os.environ['RUNNER_TEMP']}/id"}
        yield user_project.Project(Machine(pathlib.Path(home), environment=login), [address()], log)
