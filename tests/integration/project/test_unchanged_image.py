# SPDX-License-Identifier: GPL-3.0-or-later
"""An image that contains the same keeps its reference, whatever its commit. The builds are real."""

import secrets

import pytest
from plays import write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.module_utils._images import building
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch

pytestmark = pytest.mark.servers
DOCKERFILE = 'FROM scratch\nCOPY code /code\nCMD ["/code"]\n'


class Project:
    """Has two applications with one build. ``commands`` has what Docker was asked in the last run."""

    def __init__(self, home, monkeypatch):
        self.machine, self.commands, run = Machine(home), [], building.run

        def noted(words, *more, **options):
            self.commands.append(words[1])
            run(words, *more, **options)

        monkeypatch.setattr(building, "run", noted)
        self.first = self.commit({"Dockerfile": DOCKERFILE, "code": secrets.token_hex(8)})

    def commit(self, files, **build):
        """Returns the references after a commit of these files."""
        self.commands.clear()
        write_files(self.machine.project, files)
        self.machine.commit(self.machine.project)
        builds = {"app-web": Build(".", **build), "app-worker": Build(".", **build)}
        places = str(self.machine.project / "inventories/prod"), str(self.machine.project)
        given = images.sources_of(builds), images.Destination("192.0.2.1:5000"), Access()
        return images_fetch.lock(*places, *given, builds=builds)["images"]


@pytest.mark.parametrize("buildkit", ["1", "0"])
def test_a_file_that_the_image_lacks_is_no_release(tmp_path, monkeypatch, buildkit):
    """The old builder gives each build another ID."""
    monkeypatch.setenv("DOCKER_BUILDKIT", buildkit)
    project = Project(tmp_path, monkeypatch)
    for text in ("one", "two"):
        assert project.commit({"README.md": text}) == project.first
        assert project.commands.count("build") == 1
        assert buildkit == "0" or "save" not in project.commands
    assert project.commit({}) == project.first and project.commands == []


@pytest.mark.parametrize("files", [{"code": "other"}, {"Dockerfile": f"{DOCKERFILE}ENV MODE=other\n"}])
def test_another_file_or_setting_is_a_release_with_its_own_commit(tmp_path, monkeypatch, files):
    project = Project(tmp_path, monkeypatch)
    project.commit({"README.md": "one"})
    web, worker = project.commit(files).values()
    commit = project.machine.succeed("git", "rev-parse", "HEAD")[:12]
    assert f"app-web:{commit}@" in web and web.replace("app-web", "app-worker") == worker
    assert web.partition("@")[2] != project.first["app-web"].partition("@")[2]


def test_the_same_image_is_searched_for_a_new_secret(tmp_path, monkeypatch):
    project = Project(tmp_path, monkeypatch)
    value = (project.machine.project / "code").read_text()
    with pytest.raises(ImageError, match="contains the value of build.secrets.token"):
        project.commit({"README.md": "one"}, secrets={"token": value})
