# SPDX-License-Identifier: GPL-3.0-or-later
"""What the real restic and its server lead to when the server is down."""

import socket

import pytest
from authority import Authority
from backup_host import programs
from backup_program import settings_in
from backup_repositories import RepositoryServer

from ansible_collections.novacorrente.platform.programs.backup import outages, repository
from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure

pytestmark = pytest.mark.servers


@pytest.fixture
def server(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(programs()), prepend=":")
    monkeypatch.setattr("urllib.request.getproxies", dict)
    monkeypatch.setattr(outages, "DOWN", {})
    monkeypatch.setattr(outages, "RESTART", 0)
    authority = Authority(tmp_path)
    found = RepositoryServer(tmp_path, authority)
    found.settings = settings_in(tmp_path, ca_file=str(authority.file), repositories=(found.url,))
    return found


def failure_of(server):
    with pytest.raises(Failure) as raised:
        repository.Repository(server.settings, "redis", server.url).snapshots()
    return str(raised.value)


def test_a_server_that_runs_is_left_to_restic(server):
    with server.on():
        outages.detect(server.settings)
        assert failure_of(server).startswith("NO_REPOSITORY")


def test_a_person_does_not_wait_for_restic_and_a_timer_gets_the_same_sentence(server, monkeypatch):
    sentence = f"GONE: The repository {server.url}/redis does not answer: connection refused"
    monkeypatch.setattr(repository, "PATIENCE", 0)
    assert failure_of(server) == sentence
    outages.detect(server.settings)
    monkeypatch.setenv("PATH", "")
    assert failure_of(server) == sentence


def test_a_server_that_hangs(server, monkeypatch):
    monkeypatch.setattr(outages, "TIMEOUT", 1)
    with socket.create_server(("127.0.0.1", server.port)):
        outages.detect(server.settings)
    assert failure_of(server).endswith("does not answer: no answer within 1 s")
