# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs initdb, and creates the members' user. The data directory appears only when both are done, so a power cut leaves no cluster that nobody can log in to.

The arguments are those of initdb, with the data directory last.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys

import yaml

SETTINGS = "/run/secrets/patroni.yml"


def escaped(text: str) -> str:
    """For U&'...' and U&"...", with no quote or line end in it."""
    return "".join(f"\\+{ord(char):06x}" for char in text)


def main(options: list[str], directory: str) -> int:
    with open(SETTINGS, encoding="utf-8") as stream:
        login = yaml.safe_load(stream)["postgresql"]["authentication"]["replication"]
    partial = f"{directory}.partial"
    shutil.rmtree(partial, ignore_errors=True)
    if code := subprocess.call(["initdb", *options, partial]):
        return code
    name, password = escaped(login["username"]), escaped(login["password"])
    statement = f"CREATE ROLE U&\"{name}\" SUPERUSER LOGIN REPLICATION PASSWORD U&'{password}'\n"
    # The statement has the password, so it must not be logged with an error.
    server = ["postgres", "--single", "-D", partial, "-c", "exit_on_error=on", "-c", "log_min_error_statement=panic", "postgres"]
    if code := subprocess.run(server, input=statement, text=True, stdout=subprocess.DEVNULL, check=False).returncode:
        return code
    os.rename(partial, directory)
    os.fsync(os.open(os.path.dirname(directory), os.O_RDONLY))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:-1], sys.argv[-1]))
