# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and images of a released commit, from the git history."""

import os
import pathlib
import shutil
import subprocess

from harness import lab_hosts, support


def check_out(commit: str) -> pathlib.Path:
    folder = support.REPO / ".cache" / f"released-{commit}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    subprocess.run(["tar", "x", "-C", folder], input=subprocess.check_output(["git", "archive", commit], cwd=support.REPO), check=True)
    return folder


def build_images(checkout: pathlib.Path) -> None:
    """Build the release's layouts. Its tool takes the tags of today's images, which get them back afterwards."""
    # In a folder of their own: the lab's inventory refers to the layouts of its images.
    state = pathlib.Path(os.environ.get("LAB_STATE", "/var/lib/novacorrente-lab")) / "images" / checkout.name
    tagged = lab_hosts.docker("images", "--format={{.ID}} {{.Repository}}:{{.Tag}}", f"{support.LAB}/*:*")
    try:
        tool, environment = [support.BIN / "python", "tools/images.py"], support.environment(LAB_STATE=str(state))
        subprocess.run(tool, cwd=checkout, env=environment, check=True, timeout=3600)
    finally:
        for image in tagged.splitlines():
            lab_hosts.docker("tag", *image.split())
