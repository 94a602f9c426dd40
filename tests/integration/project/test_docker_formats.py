# SPDX-License-Identifier: GPL-3.0-or-later
"""What we assume of Docker, compared with a real one."""

import subprocess

import image_registry
import pytest
from build_contexts import FILES, IGNORED
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._images.building import new_tag
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.postgresql_image import write_archive

pytestmark = pytest.mark.servers


def built(folder, files):
    """The directory with the files of the image."""
    write_files(folder / "context", files)
    subprocess.run(["docker", "build", f"--output={folder}/image", folder / "context"], check=True)
    return folder / "image"


@pytest.mark.parametrize(("rules", "ignored"), IGNORED.items())
def test_docker_ignores_the_same_files(tmp_path, rules, ignored):
    image = built(
        tmp_path,
        {**dict.fromkeys(FILES, ""), "Dockerfile": "FROM scratch\nCOPY . /", ".dockerignore": rules},
    )
    assert {name for name in FILES if not (image / name).exists()} == ignored


def test_docker_loads_the_archive_of_a_layout(tmp_path):
    image_registry.write_layout(tmp_path / "layout", tag := new_tag("test"))
    write_archive(f"{tmp_path}/layout", "amd64", tag, f"{tmp_path}/image.tar")
    subprocess.run(["docker", "load", f"--input={tmp_path}/image.tar"], check=True)
    try:
        assert (built(tmp_path, {"Dockerfile": f"FROM {tag}"}) / "text").read_text() == tag
    finally:
        subprocess.run(["docker", "rmi", tag], check=True)
