# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs on a host of the lab: offers an installed package again under a higher version, from a repository of its own.

    python3 repack.py PACKAGE DIRECTORY

The package is put together from what is installed, so nothing is downloaded. Prints the new version.
"""

import hashlib
import os
import pathlib
import shutil
import subprocess
import sys

INFO = pathlib.Path("/var/lib/dpkg/info")
# Of what dpkg knows about a package, this is not from its control file.
OWN = ("Status:", "Conffiles:", "Config-Version:")


def output(*words):
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout


def control(package):
    """The fields of the package, a text each, with the version raised."""
    fields = []
    for line in output("dpkg-query", "--status", package).splitlines():
        if line.startswith(" ") and fields:
            fields[-1] += "\n" + line
        elif line:
            fields.append(line)
    return [f"{field}+lab1" if field.startswith("Version:") else field for field in fields if not field.startswith(OWN)]


def repack(package, directory):
    tree = directory / "tree"
    for path in map(pathlib.Path, output("dpkg-query", "--listfiles", package).splitlines()):
        target = tree / path.relative_to("/")
        if path.is_dir():
            target.mkdir(parents=True, exist_ok=True)
        elif os.path.lexists(path):
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(path, target, follow_symlinks=False)
    scripts = tree / "DEBIAN"
    scripts.mkdir()
    for name in ("preinst", "postinst", "prerm", "postrm", "conffiles", "triggers"):
        if (INFO / f"{package}.{name}").exists():
            shutil.copy2(INFO / f"{package}.{name}", scripts / name)
    fields = control(package)
    (scripts / "control").write_text("\n".join(fields) + "\n")
    archive = directory / f"{package}.deb"
    subprocess.run(["dpkg-deb", "--root-owner-group", "-Znone", "--build", str(tree), str(archive)], stdout=subprocess.DEVNULL, check=True)
    shutil.rmtree(tree)
    content = archive.read_bytes()
    entry = [*fields, f"Filename: ./{archive.name}", f"Size: {len(content)}", f"SHA256: {hashlib.sha256(content).hexdigest()}"]
    (directory / "Packages").write_text("\n".join(entry) + "\n")
    return next(field.split()[1] for field in fields if field.startswith("Version:"))


if __name__ == "__main__":
    place = pathlib.Path(sys.argv[2])
    shutil.rmtree(place, ignore_errors=True)
    # apt reads it as a user of its own.
    place.mkdir(mode=0o755, parents=True)
    print(repack(sys.argv[1], place))
