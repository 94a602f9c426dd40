# SPDX-License-Identifier: GPL-3.0-or-later
"""`build.secrets` in real builds of playbooks/images.yml."""

import gzip
import hashlib
import os
import secrets
import shutil

import pytest
from plays import BARE, REPOSITORY, start_playbook, write_files

# Any image with a shell would do.
BASE = os.environ.get("POSTGRESQL_TEST_IMAGE", "")
pytestmark = [pytest.mark.servers, pytest.mark.skipif(not BASE, reason="needs POSTGRESQL_TEST_IMAGE")]

DOCKERFILE = """FROM {base} AS work
USER 0
RUN --mount=type=secret,id=npm.token,required=true cd /run/secrets && {command} # {place}
FROM scratch
COPY --from=work /result /result
"""


@pytest.fixture
def token():
    return f"it's $a, b={secrets.token_hex(8)}\nsecond line é {secrets.token_hex(8)}"


def build(home, token, command, status=0):
    """Returns the output, and all that the project and Docker's command lines have afterwards."""
    entry = {"build": {"context": str(home / "code"), "secrets": {"npm.token": "{{ lookup('env', 'TOKEN') }}"}}}
    host = {"hosts": {"node1": {"ansible_host": "127.0.0.1", "ansible_connection": "local"}}}
    variables = {"platform_apps": {"shop": {**entry, "hosts": "app"}}, **BARE}
    files = {
        "hosts.json": {"all": {"vars": variables, "children": {"app": host, "registry": host}}},
        "code/Dockerfile": DOCKERFILE.format(base=BASE, command=command, place=home),
        "bin/docker": f'#!/bin/sh\necho "$@" >> {home}/arguments\nexec {shutil.which("docker")} "$@"\n',
    }
    write_files(home, files)
    with start_playbook(home, REPOSITORY / "playbooks/images.yml", "-vvv", TOKEN=token) as process:
        shown = process.communicate()[0]
    assert process.returncode == status, shown[-3000:]
    contents = [path.read_bytes() for path in home.rglob("*") if path.is_file()]
    stored = b"".join(gzip.decompress(each) if each.startswith(b"\x1f\x8b") else each for each in contents)
    for line in token.splitlines():
        assert line[-16:] not in shown and line[-16:].encode() not in stored
    return shown, stored


def test_the_build_gets_the_value_and_a_new_one_builds_nothing(tmp_path, token):
    command = "sha256sum npm.token > /result"
    _shown, stored = build(tmp_path, token, command)
    assert hashlib.sha256(token.encode()).hexdigest().encode() in stored
    build(tmp_path, secrets.token_hex(16), command)
    assert (tmp_path / "arguments").read_text().count("--secret=id=npm.token") == 1


@pytest.mark.parametrize(
    ("command", "message"),
    [
        ("printf denied: && cat npm.token && false", "denied:<secret>"),
        ("cp npm.token /result", "contains the value of build.secrets.npm.token"),
    ],
)
def test_a_dockerfile_that_prints_or_keeps_the_value(tmp_path, token, command, message):
    assert message in build(tmp_path, token, command, status=2)[0]
    assert not (tmp_path / "group_vars").exists()
