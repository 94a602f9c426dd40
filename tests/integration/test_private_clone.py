# SPDX-License-Identifier: GPL-3.0-or-later
"""Users' images, built from files as umask 077 leaves them, can be read by a user other than root."""

import runpy
import subprocess

import pytest
from plays import REPOSITORY

pytestmark = pytest.mark.servers

# Where each image has the files of the repository. Java's and Go's recipes keep only what their compilers write.
COPIED = {
    "api": "/app",
    "pipeline": "/app",
    "frontend": "/usr/share/nginx/html /etc/nginx/nginx.conf /usr/local/lib/start.sh",
    "neo4j": "/var/lib/neo4j",
    "tutorial": "/app",
    "django": "/app",
    "node-websockets": "/app",
    "php": "/var/www/html",
    "mariadb": "/start.sh",
}


@pytest.mark.parametrize("name", COPIED)
def test_the_user_of_a_container_can_read_its_files(name):
    tool = runpy.run_path(str(REPOSITORY / "tools/images.py"))
    recipe = tool["Image"](f"recipe-{name}", REPOSITORY / "examples" / name, f"novacorrente-lab/recipe-{name}:latest")
    image = tool["IMAGES"].get(name, recipe)
    tool["CACHE"].mkdir(parents=True, exist_ok=True)
    tool["make"]([image])
    options = ["--rm", "--network=none", "--user=12345:12345", "--entrypoint=find"]
    closed = "! -readable -o -perm -u=x ! -executable"
    words = ["docker", "run", *options, image.tag, "-L", *COPIED[name].split(), *closed.split()]
    done = subprocess.run(words, capture_output=True, text=True, timeout=120)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
