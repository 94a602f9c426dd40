# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of PostgreSQL with all extensions that the platform knows by name."""

import functools
import os
import subprocess

import pytest
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql.extensions import PACKAGED, packages_of

BASE, TAG = os.environ.get("POSTGRESQL_TEST_IMAGE", ""), "novacorrente-lab/postgresql-extended:latest"


@functools.cache
def image() -> str:
    if not BASE:
        pytest.skip("needs POSTGRESQL_TEST_IMAGE")
    folder = REPOSITORY / "images/postgresql"
    arguments = (f"BASE={BASE}", f"PACKAGES={' '.join(sorted(packages_of(PACKAGED)))}", "http_proxy", "https_proxy")
    options = [f"--file={folder}/Dockerfile.extensions", *(f"--build-arg={each}" for each in arguments)]
    subprocess.run(["docker", "build", "--network=host", f"--tag={TAG}", *options, folder], check=True, timeout=1200)
    return TAG
