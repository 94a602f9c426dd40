# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshot is taken, and what restic's messages mean."""

from __future__ import annotations

import json
import pathlib

import pytest
from backup_program import NOW, Failure, code, part, settings_in, snapshots


@pytest.mark.parametrize(
    ("spans", "moment", "expected"),
    [
        ([(10, 20), (10, 30), (40, 50)], None, "40-50"),
        ([(10, 20), (10, 30), (40, 50)], 15, "10-20"),  # the least to replay
        ([(10, 20), (10, 30), (40, 50)], 25, "10-30"),
        ([(10, 20), (10, 30), (40, 50)], 35, "OUT_OF_REACH"),  # between two bases
        ([(10, 20), (10, 30), (40, 50)], 51, "OUT_OF_REACH"),
        ([(10, 10), (20, 20)], 15, "OUT_OF_REACH"),
        ([], None, "NO_SNAPSHOT"),
    ],
)
def test_snapshot_for_a_moment(spans: list[tuple[float, float]], moment: float | None, expected: str) -> None:
    try:
        found = part("backup_base.order").choose(snapshots(*spans), moment, True, NOW).id
    except Failure as exc:
        found = exc.code
    assert found == expected


@pytest.mark.parametrize(
    ("exit_code", "said", "expected"),
    [
        (12, "Fatal: wrong password or no key found", "WRONG_KEY"),
        (10, "Fatal: repository does not exist", "NO_REPOSITORY"),
        (11, "unable to create lock in backend: repository is already locked", "LOCKED"),
        (1, "Save(<data/1234>) returned error: server response unexpected: 507 Insufficient Storage", "FULL"),
        (1, "write /srv/x: no space left on device", "FULL"),
        (1, "ciphertext verification failed", "DAMAGED"),
        (1, "Load(<data/1234>, 0, 0) returned error, retrying after 1s: read /srv/x: input/output error", "DAMAGED"),
        (1, "dial tcp 192.0.2.1:8440: connect: connection refused", "GONE"),
        (1, "dial tcp 192.0.2.1:8440: connect: connection refused\nIs there a repository at the following location?\nrest:https://x", "GONE"),
        (1, "The specified bucket does not exist\nIs there a repository at the following location?\ns3:https://x", "NO_REPOSITORY"),
        (1, "Stat: Access Denied.\nIs there a repository at the following location?", "REFUSED"),
        (1, "unexpected HTTP response (401): 401 Unauthorized\nIs there a repository at", "REFUSED"),
        (1, "x509: certificate has expired or is not yet valid\nIs there a repository at", "FAILED"),
        (1, "something new", "FAILED"),
    ],
)
def test_name_of_a_failure(exit_code: int, said: str, expected: str) -> None:
    assert part("backup.repository").name_of(exit_code, said, "the repository").code == expected


def test_a_missing_repository_is_reported_without_restics_output() -> None:
    said = '{"message_type":"exit_error","code":10,"message":"Fatal: repository does not exist: unable to open config"}'
    failure = part("backup.repository").name_of(10, said, "rest:https://192.0.2.7/redis")
    assert str(failure) == "NO_REPOSITORY: rest:https://192.0.2.7/redis: There is no repository at the server."


@pytest.mark.parametrize(("own", "lives"), [(False, False), (False, True), (True, False)])
def test_the_lock_of_a_killed_process_keeps_nobody_out(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, own: bool, lives: bool) -> None:
    """restic would wait for it as for any other. The server's user, as whom old snapshots are removed, takes those of root for dead."""
    program, log, lock = tmp_path / "restic", tmp_path / "log", tmp_path / "lock"
    program.write_text(f'#!/bin/sh\necho "$*" >>{log}\ncase "$*" in unlock) {"true" if lives else f"rm {lock}"} ;; *) test ! -e {lock} || exit 11 ;; esac\n')
    program.chmod(0o755)
    lock.touch()
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    if own:
        (tmp_path / "redis").mkdir()
    repository = part("backup.repository").Repository(settings_in(tmp_path), "redis", str(tmp_path) if own else "rest:https://192.0.2.7:8440/backup")
    assert code(lambda: repository.restic("snapshots")) == ("LOCKED" if own or lives else "")
    waits = "--retry-lock=10m snapshots"
    assert log.read_text().splitlines() == ([f"{waits} --no-cache"] if own else ["snapshots", "unlock", waits])


def test_snapshot_for_a_moment_where_nothing_is_replayed() -> None:
    """The last one before."""
    choose = part("backup_base.order").choose
    assert choose(snapshots((10, 10), (20, 20), (30, 30)), 25, False, NOW).id == "20-20"
    assert code(lambda: choose(snapshots((10, 10)), 5, False, NOW)) == "OUT_OF_REACH"


def test_of_equal_snapshots_the_first_is_taken() -> None:
    """It is this host's own."""
    first, second = snapshots((10, 20), (10, 20))
    for moment, replays in ((None, True), (15, True), (25, False)):
        assert part("backup_base.order").choose([first, second], moment, replays, NOW) is first


def test_each_place_learns_its_own_secrets_only(tmp_path: pathlib.Path) -> None:
    settings = settings_in(tmp_path)
    places = {"rest:https://192.0.2.7:8440/backup": ("password", "s3-secret"), "s3:https://s3.example.org/bucket": ("s3-secret", "password")}
    for path, (known, unknown) in places.items():
        repository = part("backup.repository").Repository(settings, "redis", path)
        assert repository.where == f"{path}/redis"
        assert known in repository.environment.values() and unknown not in repository.environment.values()
    # Otherwise restic would believe the private CA alone.
    assert "RESTIC_CACERT" not in repository.environment


LOAD, SAVE = "Load(<data/5f2e1c0b77>, 0, 0)", "Save(<lock/90ab12cd34>)"
CUT, REFUSED = f"{LOAD} returned error, retrying after 1.2s: unexpected EOF", f"{SAVE} returned error, retrying after 800ms: connect: connection refused"
RECOVERED = f"{LOAD} operation successful after 1 retries"


@pytest.mark.parametrize(
    ("lines", "expected"),
    [([CUT], {LOAD}), ([CUT, RECOVERED], set()), ([REFUSED, CUT, RECOVERED], {SAVE}), ([CUT, RECOVERED, CUT], {LOAD}), ([CUT, f"{LOAD} failed: EOF"], set())],
)
def test_requests_that_restic_still_retries(lines, expected) -> None:
    assert part("backup.repository").retried("\n".join(lines)) == expected


@pytest.mark.parametrize(("lines", "seconds", "expected"), [([CUT, RECOVERED], 2.2, ""), ([REFUSED, CUT, RECOVERED], 60, "GONE")])
def test_restic_is_ended_only_while_a_request_keeps_failing(tmp_path, monkeypatch, lines, seconds, expected) -> None:
    """An error from which it has recovered neither ends it nor counts as damage."""
    program = tmp_path / "restic"
    program.write_text("#!/bin/sh\n" + "".join(f"echo '{line}' >&2\n" for line in lines) + f"exec sleep {seconds}\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setattr(part("backup.repository"), "PATIENCE", 0)
    repository = part("backup.repository").Repository(settings_in(tmp_path), "redis", "rest:https://192.0.2.7:8440/backup")
    assert code(lambda: repository.run("restore")) == expected


REFUSAL = 'Stat(<config/>) returned error, retrying after 1.02s: Head "https://h/config": dial tcp 192.0.2.7:8440: connect: connection refused'
CANCELED = "Fatal: unable to open config file: context canceled\nIs there a repository at the following location?\nrest:https://h/"
ENDED = "\x1b[2Ksignal terminated received, cleaning up\n" + json.dumps({"message_type": "exit_error", "message": CANCELED})


@pytest.mark.parametrize(
    ("exit_code", "said", "sentence"),
    [
        (1, f"{REFUSAL}\n{REFUSAL}\n{ENDED}", "GONE: The repository rest:https://h does not answer: connection refused"),
        (1, '{"message_type":"exit_error","code":1,"message":"Fatal: no space left on device"}', "FULL: rest:https://h: no space left on device"),
        (3, '{"message_type":"error","error":{"message":"permission denied"},"item":"a"}', "made. a: permission denied"),
        (1, '[1]\n"text"\n{"other": 1}', '[1] "text" {"other": 1}'),
    ],
)
def test_a_failure_is_a_sentence_without_a_login(exit_code, said, sentence) -> None:
    assert str(part("backup.repository").name_of(exit_code, said, "rest:https://who:secret@h")).endswith(sentence)


@pytest.mark.parametrize(
    ("spans", "replays", "moment", "expected"),
    [
        ([(20.4, 20.4)], False, 20, "20.4-20.4"),
        ([(10, 10), (20.4, 20.4), (21.2, 21.2)], False, 20, "20.4-20.4"),
        # The one that is listed with that second comes first.
        ([(19.5, 19.5), (20.4, 20.4)], False, 20, "19.5-19.5"),
        ([(10, 10), (21, 21)], False, 20, "10-10"),
        ([(10, 10), (20.4, 20.4)], False, 20.1, "10-10"),
        ([(20.2, 20.7)], True, 20, "20.2-20.7"),
        ([(10, 30), (20.2, 20.7)], True, 20, "10-30"),
    ],
)
def test_a_printed_second_names_its_snapshot(spans, replays, moment, expected) -> None:
    assert part("backup_base.order").choose(snapshots(*spans), moment, replays, NOW).id == expected
