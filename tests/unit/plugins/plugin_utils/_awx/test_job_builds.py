# SPDX-License-Identifier: GPL-3.0-or-later
"""A job cannot build. So its copy of the project, which lacks .git, must match the laptop's lock file."""

import shutil
import subprocess

import yaml
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.locking import source_builds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import revision_of


def test_the_images_of_prod_have_the_same_revision_without_git(tmp_path):
    listed = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "examples/pipeline/source"]
    for name in subprocess.check_output(listed, cwd=REPOSITORY, text=True).splitlines():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(REPOSITORY / name, tmp_path / name, follow_symlinks=False)
    settings = yaml.safe_load((REPOSITORY / "inventories/prod/group_vars/all/application.yml").read_text())
    builds = source_builds(settings["registry_sources"]).values()
    of_job = [revision_of(build, str(tmp_path)) for build in builds]
    assert of_job == [revision_of(build, str(REPOSITORY)) for build in builds] and len(of_job) == 3
