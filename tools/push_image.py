#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy an image from the lab's Docker engine into the lab's registry, and print the name to give as `image` in platform_apps.

tools/push_image.py NAME:TAG     or: make push IMAGE=NAME:TAG
"""

from __future__ import annotations

import base64
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

REPO = pathlib.Path(__file__).resolve().parents[1]
# A link to the inventory of the demo or of the nine hosts, whichever was started last.
CURRENT = REPO / ".lab" / "inventory"
INVENTORY = CURRENT.resolve() if CURRENT.exists() else REPO / "inventories" / "lab"


def run(*words: str) -> str:
    done = subprocess.run(words, cwd=REPO, env={**os.environ, "no_proxy": "*", "NO_PROXY": "*"}, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"{words[0]} failed: {done.stderr.strip()}")
    return done.stdout


def push(image: str) -> str:
    authority = INVENTORY / ("pki" if (INVENTORY / "pki").exists() else ".platform/pki") / "ca.crt"
    if not authority.exists():
        sys.exit("The lab does not run. Start it with `make demo`.")
    inventory = json.loads(run("ansible-inventory", "--inventory", str(INVENTORY), "--list"))
    host = inventory["_meta"]["hostvars"][inventory["registry"]["hosts"][0]]
    registry, password = f"{host['ansible_host']}:5000", host["platform_registry_password"]
    reference = f"{registry}/own/{image.rpartition('/')[2]}"
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(authority, folder)
        pathlib.Path(folder, "auth.json").write_text(json.dumps({"auths": {registry: {"auth": base64.b64encode(f"platform:{password}".encode()).decode()}}}))
        run("docker", "save", f"--output={folder}/image.tar", image)
        run("skopeo", "copy", f"--dest-authfile={folder}/auth.json", f"--dest-cert-dir={folder}", f"docker-archive:{folder}/image.tar", f"docker://{reference}")
    return reference


if __name__ == "__main__":
    given = sys.argv[1] if len(sys.argv) == 2 else ""
    if ":" not in given.rpartition("/")[2] or "@" in given or given.startswith("-"):
        sys.exit(f"IMAGE is {given or 'not set'}. Accepted is a local image with its tag, such as backend:1.")
    print(f"image: {push(given)}")
