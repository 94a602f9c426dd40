# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses a release whose server cannot open the member's data, or does not accept its parameters. Patroni would leave a wrong parameter out."""

from __future__ import annotations

import pathlib
import re
import subprocess
import sys

import member

DATA_VERSION = pathlib.Path("/data/pgdata/PG_VERSION")


def main() -> str | None:
    said = subprocess.run(["postgres", "--version"], capture_output=True, text=True, check=True).stdout
    major = re.findall(r"\d+", said)[0]
    stored = DATA_VERSION.read_text(encoding="utf-8").strip() if DATA_VERSION.exists() else major
    if stored != major:
        return (
            f"postgresql_image has PostgreSQL {major}, and the data are of version {stored}. Accepted is an image of PostgreSQL {stored}. "
            "docs/guides/upgrade-postgresql.md shows how to change the major version."
        )
    parameters = member.cluster()["parameters"]
    options = [f"--{name}={value}" for name, value in parameters.items()]
    done = subprocess.run(["postgres", "-C", "port", "-D", "/tmp", "--config_file=/dev/null", *options], capture_output=True, text=True, check=False)
    if done.returncode:
        return f"PostgreSQL {major} does not accept postgresql_parameters: {done.stderr.strip()}"
    folder = pathlib.Path(f"/usr/lib/postgresql/{major}/lib")
    libraries = [name.strip() for name in parameters["shared_preload_libraries"].split(",")]
    missing = [name for name in libraries if name and not (folder / f"{name}.so").exists()]
    if missing:
        return f"postgresql_parameters.shared_preload_libraries names {', '.join(missing)}. Accepted are libraries that the image has in {folder}."
    return None


if __name__ == "__main__":
    sys.exit(main())
