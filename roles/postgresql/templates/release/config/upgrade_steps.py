# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's steps of a major upgrade, for the module postgresql_upgrade. Answers are lines of JSON.

The first argument names a function in STEPS, and the others are passed to it.
"""

from __future__ import annotations

import fcntl
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import threading
import time
import typing as t

import exchange
import member
import upgrade
import upgrade_files
from exchange import LIVE
from upgrade import ARCHIVE, NEW, WORK

VERSIONS = pathlib.Path("/usr/lib/postgresql")
# pg_upgrade's own server has no replicas, and during the check it shares the memory with the live one.
NEW_OPTIONS = "-c synchronous_standby_names= -c shared_buffers=32MB"


class StepError(Exception):
    """A program has failed, or the member is not as the step needs it."""


def answer(**facts: t.Any) -> None:
    print(json.dumps(facts), flush=True)


def run(*words: str | pathlib.Path) -> str:
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode:
        said = "\n".join(line for line in (done.stdout + done.stderr).splitlines() if not line.endswith(" ok"))
        raise StepError(f"{os.path.basename(words[0])} failed: {said[-900:]}")
    return done.stdout


def programs(major: str) -> pathlib.Path:
    return VERSIONS / major / "bin"


def major_of(directory: pathlib.Path) -> str:
    return (directory / "PG_VERSION").read_text(encoding="utf-8").strip()


def control_data(directory: pathlib.Path) -> dict[str, str]:
    lines = [line.partition(":") for line in run("pg_controldata", directory).splitlines()]
    return {name: value.strip() for name, _colon, value in lines}


def copy_settings() -> None:
    for name in exchange.SETTINGS:
        if (LIVE / name).exists():
            shutil.copy(LIVE / name, NEW / name)


def pg_upgrade(*options: str) -> None:
    os.chdir(WORK)
    old = [f"--old-bindir={programs(major_of(LIVE))}", f"--old-datadir={LIVE}"]
    new = [f"--new-datadir={NEW}", f"--new-options={NEW_OPTIONS}"]
    common = ["--link", "--no-sync", "--username=postgres", "--socketdir=/tmp", f"--jobs={min(4, os.cpu_count() or 1)}"]
    try:
        run(programs(major_of(NEW)) / "pg_upgrade", *old, *new, *common, *options)
    except StepError as exc:
        # Its message only names these files, which are removed with the new directory.
        files = [file for file in NEW.glob("pg_upgrade_output.d/*/**/*.*") if file.name in str(exc)]
        texts = [file.read_text(encoding="utf-8", errors="replace") for file in files]
        details = [text.partition("Command was:")[0][-600:] for text in texts]
        raise StepError("\n".join([str(exc), *details])) from None


def describe(major: str) -> None:
    installed = sorted(path.parts[-3] for path in VERSIONS.glob("*/bin/postgres"))
    extensions = []
    if major in installed:
        shared = pathlib.Path(run(programs(major) / "pg_config", "--sharedir").strip())
        extensions = [file.stem for file in shared.glob("extension/*.control")]
    logs = [file for name in ("pg_xact", "pg_multixact") for file in (LIVE / name).rglob("*")]
    answer(
        running=int(major_of(LIVE)),
        installed=[int(each) for each in installed],
        extensions=extensions,
        free_bytes=shutil.disk_usage(LIVE).free,
        commit_log_bytes=sum(file.stat().st_size for file in logs),
        unfinished=upgrade.OLD.exists(),
    )


def conclude() -> None:
    """Follows the decision. Without an upgrade under way, it removes what the last one has left."""
    if upgrade.is_committed():
        upgrade.restart()
    else:
        upgrade.discard()


def prepare(major: str) -> None:
    """On the primary, which runs on: creates the empty new cluster, and lets pg_upgrade compare the two."""
    conclude()
    WORK.mkdir(mode=0o700)
    # pg_upgrade takes the encoding and the locale from the old cluster.
    run(programs(major) / "initdb", "--username=postgres", "--data-checksums", "--no-sync", NEW)
    (NEW / "postgresql.conf").rename(NEW / "postgresql.base.conf")
    copy_settings()
    pg_upgrade("--check", f"--old-port={member.cluster()['ports']['server']}")


def keep_leading(lease: str) -> None:
    settings = member.cluster()
    while True:
        member.ask(settings["members"][settings["name"]], settings["ports"]["etcd"], "/v3/lease/keepalive", {"ID": lease})
        time.sleep(1)


def restart_if_killed() -> None:
    """The shell reads from a pipe that stays open for as long as this process lives."""
    reading, _writing = os.pipe()
    subprocess.Popen(["sh", "-c", f'read -r _; kill -KILL "$(cat {exchange.PATRONI_PID})"'], stdin=reading)


def time_out(*_arguments: object) -> None:
    raise StepError("the conversion took longer than postgresql_upgrade_timeout")


def expect(word: str) -> None:
    if sys.stdin.readline().strip() != word:
        raise StepError("the upgrade was cancelled")


def convert(attempt: str, timeout: str) -> None:
    """On the primary. After "stop" it ends with a restart, whatever happens, and so also if the module is killed."""
    settings = member.cluster()
    keys = exchange.etcd("range", {"key": exchange.encoded(upgrade.LEADER)}).get("kvs")
    if not keys or keys[0]["value"] != exchange.encoded(settings["name"]):
        raise StepError("this member is no longer the primary")
    answer(ready=True)
    expect("stop")
    upgrade.take_part(attempt)
    try:
        restart_if_killed()
        signal.signal(signal.SIGALRM, time_out)
        signal.alarm(int(timeout))
        # Patroni's own pause would also keep the replicas from taking over if this host is lost.
        upgrade.signal_patroni(signal.SIGSTOP)
        threading.Thread(target=keep_leading, args=[keys[0]["lease"]], daemon=True).start()
        run("pg_ctl", "stop", "--mode=fast", f"--timeout={timeout}", f"--pgdata={LIVE}")
        answer(checkpoint=control_data(LIVE)["Latest checkpoint location"])
        pg_upgrade()
        copy_settings()
        if member.others(settings):
            upgrade_files.pack(LIVE, NEW, ARCHIVE)
        answer(converted=True)
        upgrade_files.flush_all(NEW)
        system = control_data(NEW)["Database system identifier"]
        expect("commit")
        signal.alarm(0)
        upgrade.commit(attempt, system, keys[0])
        answer(committed=upgrade.is_committed())
    except (StepError, OSError, subprocess.CalledProcessError) as exc:
        answer(error=str(exc))
    finally:
        upgrade.restart()


def receive(attempt: str) -> None:
    """On a replica that has written the primary's last checkpoint, once ARCHIVE has arrived."""
    upgrade.take_part(attempt)
    upgrade_files.unpack(LIVE, NEW, ARCHIVE)
    copy_settings()
    (NEW / "standby.signal").touch()
    upgrade_files.flush_all(NEW)


STEPS: list[t.Callable[..., None]] = [describe, prepare, convert, receive, conclude]


def main(name: str, *arguments: str) -> None:
    # A step of a killed run may still be at work.
    fcntl.flock(os.open("/tmp/upgrade.lock", os.O_WRONLY | os.O_CREAT, 0o600), fcntl.LOCK_EX)
    os.umask(0o077)
    try:
        {step.__name__: step for step in STEPS}[name](*arguments)
    except (StepError, OSError, subprocess.CalledProcessError) as exc:
        answer(error=str(exc))
        sys.exit(1)


if __name__ == "__main__":
    main(*sys.argv[1:])
