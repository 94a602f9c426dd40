#!/usr/bin/python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the place of pg_dump in a version that does not know the column option pg_attver, such as 18.6.

PostgreSQL 17.12 gives that option to every new column. The older pg_dump copies it, and its own server rejects it, so
pg_upgrade fails. This removes it from pg_upgrade's dumps of the schema. The old cluster is not changed.
"""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import sys

STATEMENT = re.compile(rb'^(ALTER (?:FOREIGN )?TABLE ONLY (?:"[^"]*"|\.)+ ALTER COLUMN (?:"[^"]*")+ SET )\((.*)\);$', re.M)


def without_option(statement: re.Match[bytes]) -> bytes:
    """As long as before, because the dump stores the length of each definition."""
    kept = [option for option in statement[2].split(b", ") if not option.startswith(b"pg_attver=")]
    text = b"%s(%s);" % (statement[1], b", ".join(kept)) if kept else b""
    return text.ljust(len(statement[0]))


def main(arguments: list[str]) -> int:
    command = [f"{__file__}.original", *arguments]
    files = [pathlib.Path(word.removeprefix("--file=")) for word in arguments if word.startswith("--file=")]
    if "--binary-upgrade" not in arguments or not files:
        os.execv(command[0], command)
    code = subprocess.call(command)
    if code == 0:
        files[0].write_bytes(STATEMENT.sub(without_option, files[0].read_bytes()))
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
