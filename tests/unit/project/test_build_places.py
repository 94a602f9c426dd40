# SPDX-License-Identifier: GPL-3.0-or-later
"""Where an image is built, what is sent there, and the limits on a host."""

import gzip
import os
import subprocess

import pytest
from build_contexts import FILES, IGNORED
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._images import building, layers
from ansible_collections.novacorrente.platform.plugins.module_utils._images.errors import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import build_context, builders, images
from ansible_collections.novacorrente.platform.programs.builds import guard

MIB, GIB = guard.MIB, guard.GIB
HOST, DEMANDED = (images.BuildHost("node1", ("ssh", "node1"), demanded) for demanded in (False, True))


@pytest.mark.parametrize(("setting", "name"), [("auto", "b"), ("server", "b"), ("a", "a"), ("controller", "")])
def test_the_setting_names_a_host(setting, name):
    assert images.build_host_name(setting, ["b", "a", "b"]) == name


@pytest.mark.parametrize(("setting", "hosts"), [("remote", ["a"]), (True, ["a"]), ("server", [])])
def test_another_setting_is_refused(setting, hosts):
    with pytest.raises(ImageError, match=f"registry_build_on is {setting!r}. Accepted is one of auto, controller"):
        images.build_host_name(setting, hosts)


@pytest.mark.parametrize(
    ("own", "host", "status", "expected"),
    [
        ("amd64", HOST, 0, None),
        ("", HOST, 0, None),
        ("arm64", HOST, 0, HOST),
        (None, HOST, 0, HOST),
        ("amd64", DEMANDED, 0, DEMANDED),
        ("arm64", HOST, 255, None),
        ("arm64", None, 0, None),
        ("amd64", DEMANDED, 255, "needs SSH, and sudo"),
        (None, HOST, builders.LACKS_DOCKER, "node1 has no running Docker"),
        (None, None, 0, "Start Docker"),
    ],
)
def test_the_place_of_a_build(monkeypatch, own, host, status, expected):
    monkeypatch.setattr(builders, "own_architecture", lambda: own)
    monkeypatch.setattr(subprocess, "run", lambda words, **_: subprocess.CompletedProcess(words, status, b"", b""))
    choose, destination = builders.chosen.__wrapped__, images.Destination(build_host=host)
    if isinstance(expected, str):
        with pytest.raises(ImageError, match=expected):
            choose(destination)
    else:
        assert choose(destination) == expected


@pytest.fixture
def docker(tmp_path, monkeypatch):
    """On arm64, and every build fails. Only `debian` is from a registry. Returns the file of its calls."""
    cases = "version*) echo arm64;; image*debian) echo debian@sha256:a;; build*) exit 1;;"
    script = f'#!/bin/sh\necho "$*" >>{tmp_path}/calls\ncase "$*" in {cases} esac\n'
    write_files(tmp_path, {"bin/docker": script, "Dockerfile": "FROM debian\nFROM local\n"})
    monkeypatch.setenv("PATH", f"{tmp_path}/bin")
    return tmp_path / "calls"


@pytest.mark.parametrize("fresh", [True, False])
def test_a_build_for_another_architecture_names_qemu_and_a_fresh_one_pulls(tmp_path, docker, fresh):
    job = building.Job("web", str(tmp_path), f"{tmp_path}/Dockerfile", "amd64", fresh=fresh)
    with pytest.raises(ImageError, match="is arm64, and builds for amd64 only with QEMU"):
        builders.build(images.Destination(), job, tmp_path / "layout", building.hide)
    pulled = [call.split()[-1] for call in docker.read_text().splitlines() if call.startswith("pull")]
    assert (pulled, "--no-cache" in docker.read_text()) == (["debian"] * fresh, fresh)


def test_the_bases_of_a_dockerfile():
    text = (
        'ARG A="3"\r\nARG B=1\nfrom --platform=$P python:${A}-slim as Work\r\nFROM work\nFROM scratch\nFROM go:$B\n'
        "FROM a@sha256:0\nFROM $UNSET\nRUN <<END\nfrom os import path\nEND\n"
    )
    assert building.bases_of(text, {"B": "2"}) == ["python:3-slim", "go:2"]


def test_go_is_never_compiled_under_emulation():
    texts = [text for file in REPOSITORY.glob("images/*/Dockerfile") if "golang:" in (text := file.read_text())]
    assert texts and all("${BUILDPLATFORM:-linux} golang:" in text and "GOARCH=$TARGETARCH" in text for text in texts)


def sent(folder):
    entries, _files = build_context.listed(str(folder), f"{folder}/Dockerfile")
    return {entry["path"].removeprefix("context/"): entry for entry in entries}


@pytest.mark.parametrize(("rules", "ignored"), IGNORED.items())
def test_ignored_files_are_not_sent(tmp_path, rules, ignored):
    write_files(tmp_path, {**dict.fromkeys(FILES, ""), "Dockerfile": "", ".dockerignore": rules})
    assert set(FILES) - sent(tmp_path).keys() == ignored and "recipe/Dockerfile" in sent(tmp_path)


def test_the_ca_and_the_target_of_a_link_are_never_sent(tmp_path):
    key = "inventories/prod/.platform/pki/ca.key"
    write_files(tmp_path, {key: "", "a": "", "Dockerfile": "", ".dockerignore": "a", "Dockerfile.dockerignore": "!**"})
    (tmp_path / "link").symlink_to(key)
    os.mkfifo(tmp_path / "pipe")
    found = sent(tmp_path)
    assert "a" in found and not {key, "pipe"} & found.keys() and found["link"] == {"path": "context/link", "link": key}


@pytest.mark.parametrize("count", [0, 1, 50])
def test_blocks_become_one_gzip_stream(count):
    blocks = [os.urandom(100) * 30 for _block in range(count)]
    assert gzip.decompress(b"".join(layers.compressed(iter(blocks)))) == b"".join(blocks)


@pytest.mark.parametrize(
    ("memory", "disk", "cause"),
    [
        ((2 * GIB, 110 * MIB), (10 * GIB, GIB), ""),
        ((2 * GIB, 100 * MIB), (10 * GIB, GIB), "only 100 MiB of memory are left"),
        ((64 * GIB, 600 * MIB), (1000 * GIB, 6 * GIB), ""),
        ((GIB, GIB), (40 * GIB, GIB), "only 1024 MiB are left in /var"),
    ],
)
def test_a_build_stops_before_the_host_runs_out(memory, disk, cause):
    assert guard.shortage(guard.Room(*memory), {"/var": guard.Room(*disk)}) == cause


@pytest.mark.parametrize(
    ("bundle", "groups", "file"),
    [
        ("/var/lib/docker/buildkit/executor/s1", {"": "/c/docker:s1"}, "/c/docker:s1/memory.max"),
        ("/var/lib/docker/buildkit/executor/s1", {"memory": "/m/s1", "": "/u"}, "/m/s1/memory.limit_in_bytes"),
        ("/var/lib/docker/buildkit/executor/s1", {"": "/c/docker.service"}, None),
        ("/var/lib/containers/storage/s1", {"": "/c/s1"}, None),
    ],
)
def test_only_the_own_group_of_a_step_is_limited(bundle, groups, file):
    limits = guard.limits_of({"id": "s1", "config": {"labels": [f"bundle={bundle}"]}, "cgroup_paths": groups}, MIB)
    assert limits[file] == MIB if file else not limits
    assert all("s1/" in name for name in limits)
