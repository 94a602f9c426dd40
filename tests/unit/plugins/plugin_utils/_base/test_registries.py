# SPDX-License-Identifier: GPL-3.0-or-later
"""The logins and the mirrors that other programs have stored on the controller."""

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import logins, registries

# A stand-in, by the protocol of docker-credential-helpers. Its user is the server that it is asked for.
HELPER = '#!/bin/sh\nread server\n[ "$1" = get ] && echo "{\\"Username\\": \\"$server\\", \\"Secret\\": \\"s\\"}"\n'
A_B = {"auth": "YTpi"}


@pytest.fixture
def home(tmp_path, monkeypatch):
    write_files(tmp_path, {"bin/docker-credential-desktop": HELPER})
    for name in ("XDG_RUNTIME_DIR", "XDG_CONFIG_HOME", "DOCKER_CONFIG", "REGISTRY_AUTH_FILE"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("PATH", f"{tmp_path}/bin")
    return tmp_path


@pytest.mark.parametrize(
    ("config", "registry", "login"),
    [
        ({"auths": {"ghcr.io": {}}, "credsStore": "desktop"}, "ghcr.io", ("ghcr.io", "s")),
        ({"credsStore": "desktop"}, "docker.io", (logins.DOCKER_HUB, "s")),
        ({"credsStore": "missing", "credHelpers": {"ghcr.io": "desktop"}}, "ghcr.io", ("ghcr.io", "s")),
        ({"credsStore": "missing", "auths": {logins.DOCKER_HUB: A_B}}, "docker.io", ("a", "b")),
        ({"auths": {"ghcr.io/team": A_B}}, "ghcr.io", ("a", "b")),
        ({"auths": {"ghcr.io/tea": A_B, "quay.io": A_B}}, "ghcr.io", None),
        ({"auths": {"a.azurecr.io": {"identitytoken": "t"}}}, "a.azurecr.io", ("<token>", "t")),
        ("{", "ghcr.io", None),
    ],
)
def test_the_users_login_is_found_beside_those_of_the_project(home, config, registry, login):
    write_files(home, {"config.json": config})
    assert registries.Access(logins={"other.org": ("c", "d")}).login(registry, "team/web") == login


def test_a_pull_prefers_the_projects_login_and_a_push_the_users(home):
    write_files(home, {"containers/auth.json": {"auths": {"ghcr.io": A_B}}})
    access = registries.Access(logins={"ghcr.io": ("c", "d")})
    assert [access.login("ghcr.io", "web", pushes) for pushes in (False, True)] == [("c", "d"), ("a", "b")]


HUB, MIRROR = ("docker.io/library/redis", False), {"location": "m.org/hub", "insecure": True}


@pytest.mark.parametrize(
    ("tables", "places"),
    [
        ([], [HUB]),
        ([{"prefix": "docker.io/lib", "location": "m.org"}], [HUB]),
        ([{"location": "docker.io", "mirror": [MIRROR]}], [("m.org/hub/library/redis", True), HUB]),
        ([{"location": "docker.io", "mirror": [MIRROR], "mirror-by-digest-only": True}], [HUB]),
        ([{"prefix": "docker.io/library", **MIRROR}, {"location": "docker.io"}], [("m.org/hub/redis", True)]),
        ([{"prefix": "*.io", "insecure": True}], [(HUB[0], True)]),
    ],
)
def test_mirrors_come_first(tables, places):
    assert registries.places_of(image_of("docker.io/redis:8"), tables) == places
