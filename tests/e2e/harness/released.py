# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and images of a released commit, from the git history."""

import os
import pathlib
import shutil
import subprocess

from harness import support

LAST = "8ef605b1"
# The hosts run today's image.
IMAGES = ("minio", "keepalived", "redis", "haproxy", "neo4j", "mongodb", "api", "pipeline", "frontend")


def check_out(commit: str) -> pathlib.Path:
    folder = support.REPO / ".cache" / f"released-{commit}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    subprocess.run(["tar", "x", "-C", folder], input=subprocess.check_output(["git", "archive", commit], cwd=support.REPO), check=True)
    return folder


def build_images(checkout: pathlib.Path) -> None:
    """Build the layouts of b96ef1f. Its images get tags and a folder of their own, and today's stay as they are."""
    tool = checkout / "tools/images.py"
    tool.write_text(tool.read_text().replace("{PREFIX}/", f"{{PREFIX}}/{checkout.name}-"))
    state = pathlib.Path(os.environ.get("LAB_STATE", "/var/lib/novacorrente-lab")) / "images" / checkout.name
    environment = support.environment(LAB_STATE=str(state))
    subprocess.run([support.BIN / "python", tool, *IMAGES], cwd=checkout, env=environment, check=True, timeout=3600)
