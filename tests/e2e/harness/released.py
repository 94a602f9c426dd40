# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a released commit, from the git history."""

import pathlib
import shutil
import subprocess

from harness import support

LAST = "8ef605b1"


def check_out(commit: str) -> pathlib.Path:
    folder = support.REPO / ".cache" / f"released-{commit}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    subprocess.run(["tar", "x", "-C", folder], input=subprocess.check_output(["git", "archive", commit], cwd=support.REPO), check=True)
    return folder
