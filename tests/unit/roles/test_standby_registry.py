# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions about standby registries, and what the roles write for them."""

import json
import typing as t

import pytest
import templates

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._images import standby
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import tunnel_routes
from ansible_collections.novacorrente.platform.programs.registry import copying, routing

OWN = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3"}
GIB = 2**30


@pytest.mark.parametrize(
    ("registry", "off", "expected"),
    [
        ("192.0.2.1:5000", [], {}),
        ("192.0.2.1:5000", ["b"], {}),
        ("192.0.2.1:5000", ["a"], {"192.0.2.1:5000": "192.0.2.2:5000"}),
        ("192.0.2.1:9000", ["a", "b"], {"192.0.2.1:9000": "192.0.2.3:9000"}),
        ("192.0.2.1:5000", ["a", "b", "c"], {}),
        ("192.0.2.100:5000", ["a"], {}),
    ],
)
def test_the_controller_is_redirected_only_from_a_first_host_that_is_off(
    registry: str,
    off: list[str],
    expected: dict[str, str],
) -> None:
    assert tunnel_routes.redirects_of(registry, OWN, off) == expected


def test_a_registry_with_a_name_is_redirected_by_its_address(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tunnel_routes, "ipv4", {"registry.example.org": OWN["a"]}.get)
    assert tunnel_routes.redirects_of("registry.example.org:5000", OWN, ["a"]) == {"192.0.2.1:5000": "192.0.2.2:5000"}


@pytest.mark.parametrize(
    ("size", "free", "total", "expected"),
    [(1, 2, 100, True), (2, 2, 100, False), (0.1, 0.7, 5, True), (0.3, 0.7, 5, False)],
)
def test_a_copy_leaves_space(size: float, free: float, total: float, expected: bool) -> None:
    assert copying.has_room(int(size * GIB), int(free * GIB), int(total * GIB)) is expected


@pytest.mark.parametrize(
    ("reference", "expected"),
    [
        ("192.0.2.1:5000/web", ("web", "latest")),
        ("192.0.2.1:5000/team/web:1", ("team/web", "1")),
        ("192.0.2.1:5000/web:1@sha256:ab", ("web", "sha256:ab")),
    ],
)
def test_a_digest_counts_before_a_tag(reference: str, expected: tuple[str, str]) -> None:
    assert routing.name_and_version(reference) == expected


def test_a_removed_image_is_copied_again_once_a_release_needs_it() -> None:
    removed = ["web@sha256:1", "web@sha256:2", "web@sha256:1"]
    assert standby.still_removed(removed, ["192.0.2.1:5000/web@sha256:2", "redis:8"]) == ["web@sha256:1"]


@pytest.mark.parametrize(
    ("words", "has_standby", "expected"),
    [
        ("pull --quiet r:5000/here@sha256:1", True, ["r:5000/here@sha256:1"]),
        ("run --volume=/a:/b --user=1:1 r:5000/web@sha256:1 ls /", True, ["r:5000/web@sha256:1"]),
        ("create r:5000/here@sha256:1", True, []),
        ("image rm r:5000/web@sha256:1", True, []),
        ("pull r:5000/web@sha256:1", False, []),
    ],
)
def test_only_a_command_that_pulls_looks_for_a_registry(
    words: str, has_standby: bool, expected: list[str], tmp_path: t.Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked, route = tmp_path / "asked", tmp_path / "route"
    asked.touch()
    route.write_text(f'#!/bin/sh\necho "$1" >>{asked}\n')
    route.chmod(0o755)
    monkeypatch.setattr(docker, "ROUTE", str(route))
    monkeypatch.setattr(docker, "REGISTRIES", str(asked if has_standby else tmp_path / "none"))
    monkeypatch.setattr(docker, "engine_answer", lambda resource: "{}" if "/here@" in resource else "")
    docker.before_command(words.split())
    assert asked.read_text().split() == expected


def with_registries(count: int, position: int) -> dict[str, t.Any]:
    """The variables of one of the hosts in the group."""
    groups, hostvars = templates.inventory()
    hosts = list(dict.fromkeys([*groups["registry"][:1], *groups["all"]]))
    changed = {**groups, "registry": hosts[:count]}
    return {**hostvars[hosts[position]], "groups": changed, "platform_registry_password": 'a "password"'}


def addresses_in_certificate(variables: dict[str, t.Any]) -> list[str]:
    leaves = templates.evaluate("tls", "{{ __tls_certificates }}", **variables)
    return next(list(leaf["addresses"]) for leaf in leaves if leaf["path"].endswith("/registry.pem"))


def test_a_standby_has_the_first_address_in_its_certificate_and_the_first_certificate_stays() -> None:
    alone, second = addresses_in_certificate(with_registries(1, 0)), with_registries(2, 1)
    assert addresses_in_certificate(with_registries(2, 0)) == alone
    assert addresses_in_certificate(second) == [second["ansible_host"], "127.0.0.1", alone[0]]


@pytest.mark.parametrize(
    ("role", "tree", "path"),
    [("docker", "files", docker.REGISTRIES), ("registry", "private", standby.SETTINGS)],
)
def test_only_a_platform_with_a_standby_has_the_settings(role: str, tree: str, path: str) -> None:
    first, second = with_registries(1, 0), with_registries(2, 1)
    assert not (templates.evaluate(role, "{{ __platform_registries }}", **with_registries(0, 0)))
    assert templates.render(role, path[1:], tree, **first).strip() in ("", "None")
    settings = json.loads(templates.render(role, path[1:], tree, **second))
    assert settings["registry"] == f"{first['ansible_host']}:5000"
    assert settings["addresses"] == [first["ansible_host"], second["ansible_host"]]
    if role == "registry":
        assert (settings["position"], settings["password"]) == (1, 'a "password"')
