# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-backup as a process, for the cluster of postgresql_servers.py.

BACKUP_TEST_COMMIT names a commit whose program runs in place of today's, to see which tests it fails.
"""

from __future__ import annotations

import contextlib
import datetime
import json
import os
import pathlib
import subprocess
import sys
import typing as t

import postgresql_servers as servers
import restic_repositories
from backup_program import settings_in
from program_names import python_path

PROGRAM = os.environ.get("BACKUP_TEST_COMMIT", "")
LOGIN = {"username": "admin", "password": servers.SECRETS["postgresql_admin_password"]}
# Gives the containers names of their own.
# With STOP_AT=package.module.function:N[:word], it stops before the Nth call that has this word in its arguments.
LAUNCHER = """
import functools, importlib, os, runpy, signal, sys, time
time.time = lambda true=time.time: true() + float(os.environ.get("CLOCK_OFFSET", 0))
sys.path.append(sys.argv.pop(1))
from program_names import module_in
own = functools.partial(module_in, os.environ["PYTHONPATH"])
containers, settings = (importlib.import_module(own("backup_base." + name)) for name in ("containers", "settings"))
containers.LABEL = containers.NETWORK = os.environ["PREFIX"]
containers.Scratch.__init__.__defaults__ = (containers.NETWORK,)
settings.FILE = os.environ["SETTINGS"]
settings.Settings.load.__func__.__defaults__ = (settings.FILE,)
if os.environ["STOP_AT"]:
    path, count, word = (os.environ["STOP_AT"] + ":").split(":")[:3]
    package, module, *owners, name = path.split(".")
    owner = functools.reduce(getattr, owners, importlib.import_module(own(package + "." + module)))
    function, calls = getattr(owner, name), []
    def stopping(*arguments, **options):
        if not word or word in repr(arguments):
            calls.append(None)
            if len(calls) == int(count):
                os.kill(os.getpid(), signal.SIGSTOP)
        return function(*arguments, **options)
    setattr(owner, name, stopping)
runpy.run_module(own(sys.argv.pop(1)), run_name="__main__")
"""


def ask(url: str, *statements: str) -> list[tuple[t.Any, ...]]:
    """The last statement's rows, as an application gets them."""
    with contextlib.closing(servers.connect(url)) as connection, connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return list(cursor.fetchall()) if cursor.description else []


@contextlib.contextmanager
def cluster(home: pathlib.Path, members: int, **more: t.Any) -> t.Iterator[servers.Platform]:
    platform = servers.Platform(home)
    platform.more = more
    platform.members = dict(list(servers.MEMBERS.items())[:members])
    try:
        platform.converge()
        platform.start_proxies()
        yield platform
    finally:
        platform.remove()
        servers.docker("network", "rm", servers.PREFIX, check=False)


def rebuild(platform: servers.Platform) -> None:
    """All members lose their disks, and site.yml creates an empty cluster."""
    for member in platform.members:
        servers.docker("rm", "--force", "--volumes", *platform.containers(member))
        platform.wipe(member, "etcd", "server")
    platform.converge()


def folders(platform: servers.Platform) -> set[str]:
    """What the members have in their data directories, without numbers."""
    return {path.name.partition("-")[0] for path in platform.home.glob("*/postgresql/data/server/*")}


def config_of(platform: servers.Platform) -> dict[str, t.Any]:
    """What the backup host knows of the cluster."""
    members = [f"{host}:{servers.PORTS['server']}" for host in platform.members.values()]
    return {
        "image": servers.IMAGE, "members": members, "port": 5432, "libraries": "", "base_hours": 24,
        "patroni_port": servers.PORTS["patroni"], "restore_port": servers.PORTS["restore"],
        "username": "backup", "password": servers.SECRETS["backup_postgresql_password"],
    }  # fmt: skip


class Backups:
    """A backup host with one repository."""

    def __init__(self, platform: servers.Platform, home: pathlib.Path) -> None:
        self.platform, self.home, self.set, self.commit = platform, home, home / "sets/postgresql", PROGRAM
        self.config = config_of(platform)
        # Further settings, and the beginning of its containers' names.
        self.more: dict[str, t.Any] = {}
        self.prefix = servers.PREFIX
        restic_repositories.create(home / "repository/postgresql", settings_in(home).secret("postgresql"))

    def start(self, *words: str, stop_at: str = "", module: str = "commands.backup") -> subprocess.Popen[str]:
        """With `stop_at`, it returns once the program has stopped there."""
        settings = {
            "platform": "p", "directory": str(self.home), "metrics": str(self.home), "ca_file": str(self.platform.authority.file), "keep": {}, "s3": {},
            "repositories": [str(self.home / "repository")], "username": "backup", "password": "password", "key": "key", "postgresql": self.config,
        }  # fmt: skip
        file, logins = self.home / f"{module}.json", self.home / "logins.json"
        file.write_text(json.dumps({**settings, **self.more}), encoding="utf-8")
        logins.write_text(json.dumps({"postgresql": LOGIN}), encoding="utf-8")
        environment = {
            **os.environ,
            "PYTHONPATH": str(python_path(self.commit, self.home)),
            "PREFIX": self.prefix,
            "SETTINGS": str(file),
            "STOP_AT": stop_at,
        }
        with logins.open() as stream:
            command = [sys.executable, "-c", LAUNCHER, os.path.dirname(__file__), module, *words]
            process = subprocess.Popen(command, env=environment, stdin=stream, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        if stop_at:
            assert os.WIFSTOPPED(os.waitpid(process.pid, os.WUNTRACED)[1]), process.communicate()
        return process

    def run(self, *words: str) -> t.Any:
        return result_of(self.start(*words))

    def refusal(self, *words: str) -> str:
        process = self.start(*words)
        errors = process.communicate(timeout=1200)[1]
        assert process.returncode == 1, errors
        return errors

    @contextlib.contextmanager
    def collector(self) -> t.Iterator[None]:
        """What platform-backup-wal.service runs."""
        process = self.start(module="postgresql.collector")
        try:
            yield
        finally:
            process.terminate()
            print(process.communicate(timeout=120)[1])

    def manifest(self) -> t.Any:
        return json.loads((self.set / "manifest.json").read_text(encoding="utf-8"))

    def back_up(self) -> t.Any:
        self.run("ledger")
        self.run("run")
        return self.manifest()

    def restore(self, moment: float | None = None, *options: str) -> t.Any:
        return self.run(*restoring(moment, *options))["postgresql"]

    def recover(self) -> t.Any:
        """As disaster_recovery.yml calls it."""
        (self.home / "recovery.json").write_text('{"postgresql": null}', encoding="utf-8")
        report = self.restore(None, "--recovery")
        (self.home / "recovery.json").unlink()
        return report


def restoring(moment: float | None = None, *options: str) -> list[str]:
    to = [] if moment is None else [f"--to={datetime.datetime.fromtimestamp(moment, datetime.UTC).isoformat()}"]
    return ["restore", "postgresql", "--into-place", "--no-safety-copy", *to, *options]


def result_of(process: subprocess.Popen[str]) -> t.Any:
    output, errors = process.communicate(timeout=1200)
    assert process.returncode == 0, errors
    return json.loads(output or "{}")
