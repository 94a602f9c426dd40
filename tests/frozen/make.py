# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the frozen data of a format, with the code of the commit that has released it.

    PYTHONPATH=.ansible/collections:cli:tests/e2e:tests/standins python tests/frozen/make.py MAKER FORMAT ...

Name a new format's commit in tests/standins/frozen_formats.py, and run `platform` and `repository` for it. Never make
an older format again: its archives stand for what users have stored. All keys and passwords in them are throw-away.
"""

from __future__ import annotations

import argparse
import importlib
import pathlib
import subprocess
import tempfile

from ansible.plugins.loader import init_plugin_loader
from frozen_formats import COMMITS, DATA
from plays import REPOSITORY


def main() -> None:
    """Runs one maker for each format, in a checkout of its commit."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("maker", choices=["platform", "repository", "clone"])
    parser.add_argument("formats", type=int, nargs="+", choices=COMMITS)
    given = parser.parse_args()
    DATA.mkdir(exist_ok=True)
    init_plugin_loader([str(REPOSITORY / ".ansible/collections")])
    maker = importlib.import_module(f"make_{given.maker}")
    if given.maker == "repository":
        maker.freeze_all(given.formats)
        return
    for number in given.formats:
        with tempfile.TemporaryDirectory(prefix="released-") as folder:
            files = subprocess.check_output(["git", "archive", COMMITS[number]], cwd=REPOSITORY)
            subprocess.run(["tar", "x", "-C", folder], input=files, check=True)
            maker.freeze(number, pathlib.Path(folder))
        print(f"Format {number}: {given.maker} is frozen.", flush=True)


if __name__ == "__main__":
    main()
