# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a failed member leaves for a person: all that helps, and no secret. A script stands in for Docker's command line."""

from __future__ import annotations

import json
import os
import pathlib
import tarfile

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._base.redaction import values_of
from ansible_collections.novacorrente.platform.plugins.module_utils._functions.diagnostics import HEADERS, LARGEST, archive

# Planted where the platform keeps its secrets, by the file that holds them.
PLANTED = {
    "redis/releases/r1/secrets/admin_password": ["pw-of-the-release-before"],
    "redis/releases/r2/secrets/admin_password": ['se"cret/with\\signs'],
    "redis/releases/r2/secrets/cache.acl": ["onlysmallletters", "8d969eef6ecad3c29a3a629280e686cf"],
    "minio/releases/r1/secrets/minio.env": ["anotherword"],
    "redis/live/tls/private/tls.key": ["MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg"],
}
FORMS = {
    "cache.acl": "user default off\nuser admin on >{0} #{1} ~* +@all\n",
    "minio.env": "# All nodes need the same values.\nMINIO_ROOT_PASSWORD={0}\n",
    "tls.key": "-----BEGIN PRIVATE KEY-----\n{0}\n-----END PRIVATE KEY-----\n",
}
ELSEWHERE = ["in-the-environment", "in-an-address", "eyJhbGciOi.eyJzdWIiOiJh.c2lnbmF0dXJl", "dXNlcjpwYXNz"]


@pytest.fixture
def root(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> pathlib.Path:
    root = tmp_path / "platform"
    for name, values in PLANTED.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(FORMS.get(path.name, "{0}\n").format(*values))
        path.chmod(0o400)
    (root / "journal").mkdir()
    (root / "journal/journal.jsonl").write_text("".join(f'{{"event": "activated", "number": {number}}}\n' for number in range(500)))

    everything = [value for values in PLANTED.values() for value in values]
    log = [f"2026-12-17T06:00:{number:02d}Z authentication failed with {value}" for number, value in enumerate(everything)]
    log += [f"2026-12-17T06:01:00Z {json.dumps({'message': value})}" for value in everything]
    log += [f"2026-12-17T06:02:00Z redis://admin:{ELSEWHERE[1]}@data1:6379 cookie={ELSEWHERE[2]} Authorization: Basic {ELSEWHERE[3]}"]
    container = {"Name": "/redis-cache-1", "State": {"ExitCode": 137}, "Args": everything, "Config": {"Env": [f"ADMIN={ELSEWHERE[0]}"]}}
    (tmp_path / "inspect.json").write_text(json.dumps([container]))
    (tmp_path / "log").write_text("\n".join(log))
    docker = tmp_path / "bin" / "docker"
    docker.parent.mkdir()
    docker.write_text(
        f"#!/bin/sh\ncase $1 in\nps) echo 0123abcd;;\ninspect) cat {tmp_path}/inspect.json;;\n"
        f"logs) cat {tmp_path}/log; echo '2026-12-17T05:59:59Z the beginning' >&2;;\nesac\n"
    )
    docker.chmod(0o755)
    monkeypatch.setenv("PATH", f"{docker.parent}:{os.environ['PATH']}")
    return root


def test_it_holds_what_helps_and_no_secret(root, run_module):
    told = {"msg": f"refused with {PLANTED['minio/releases/r1/secrets/minio.env'][0]}", "history": [{"elapsed": 4.2, "reasons": []}]}
    result = run_module("diagnostics", tier="redis", root=str(root), told=told)
    assert result["rc"] == 0 and not result["changed"]
    path = pathlib.Path(result["path"])
    assert path.parent == root / "journal" and path.stat().st_mode & 0o777 == 0o600
    with tarfile.open(path) as packed:
        files = {entry.name: packed.extractfile(entry).read().decode() for entry in packed}
    assert json.loads(files["told.json"]) == {**told, "msg": "refused with <secret>"}
    assert set(files) == {"told.json", "host.txt", "journal.jsonl", "redis-cache-1.json", "redis-cache-1.log"}
    for name, text in files.items():
        for value in [value for values in PLANTED.values() for value in values] + ELSEWHERE:
            assert value not in text and json.dumps(value)[1:-1] not in text, (name, value)
    described = json.loads(files["redis-cache-1.json"])
    assert described["State"] == {"ExitCode": 137} and described["Config"]["Env"] == ["ADMIN"]
    lines = files["redis-cache-1.log"].splitlines()
    assert lines[0] == "2026-12-17T05:59:59Z the beginning"
    assert lines[1] == "2026-12-17T06:00:00Z authentication failed with <secret>"
    assert len(files["journal.jsonl"].splitlines()) == 200 and '"number": 499' in files["journal.jsonl"]
    assert "Filesystem" in files["host.txt"]


def test_check_mode_writes_nothing(root, run_module):
    assert run_module("diagnostics", tier="redis", root=str(root), told={}, _ansible_check_mode=True)["path"] == ""
    assert not list((root / "journal").glob("diagnostics*"))


def test_few_archives_are_kept(root, run_module):
    for number in range(7):
        old = root / "journal" / f"diagnostics-api-{number}.tar.gz"
        old.touch()
        os.utime(old, (number, number))
    kept = pathlib.Path(run_module("diagnostics", tier="redis", root=str(root), told={})["path"])
    names = sorted(path.name for path in (root / "journal").glob("diagnostics*"))
    assert names == [*(f"diagnostics-api-{number}.tar.gz" for number in range(3, 7)), kept.name]


def test_an_archive_has_a_largest_size_whatever_is_in_it():
    noise = {str(number): os.urandom(2_000_000).hex() for number in range(4)}
    assert LARGEST / 3 < len(archive(noise)) <= LARGEST
    assert HEADERS < LARGEST


def test_the_language_of_a_secret_file_is_no_secret():
    found = values_of("user health on nopass resetkeys\nuser admin on >hidden-one resetkeys\n")
    assert "hidden-one" in found and "resetkeys" not in found
    assert inert("resetkeys hidden-one", found) == "resetkeys <secret>"
