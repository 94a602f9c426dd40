# SPDX-License-Identifier: GPL-3.0-or-later
"""A directory that serves as the backup host of one store, with today's platform-backup or a released one."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time
import typing as t

import backup_runner
import restic_repositories
from backup_program import settings_in
from downloads import cached
from program_names import python_path
from store_servers import MongoDB, Server

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from ansible_collections.novacorrente.platform.programs.backup_base.containers import docker, wait

PROGRAMS = "novacorrente-lab/backup-programs"
RECIPE = """FROM novacorrente-lab/debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends restic restic-rest-server rclone
"""
SECONDS = 900


def copy_programs(folder: pathlib.Path) -> None:
    folder.mkdir()
    options = ["--quiet", "--network=host", "--force-rm", "--build-arg=http_proxy", "--build-arg=https_proxy"]
    subprocess.run(["docker", "build", *options, f"--tag={PROGRAMS}", "-"], input=RECIPE, text=True, check=True)
    files = [f"/usr/bin/{name}" for name in ("restic", "rclone", "restic-rest-server")]
    docker("run", "--rm", f"--volume={folder}:/out", PROGRAMS, "cp", *files, "/out")


def programs() -> pathlib.Path:
    """A directory with restic, its server and rclone in the versions that the hosts have."""
    return cached("backup-programs", copy_programs)


class Run(t.NamedTuple):
    code: int
    output: str
    errors: str


class BackupHost:
    """`commit` chooses the program; empty for the checkout's. BACKUP_TEST_COMMIT sets it for a whole test run."""

    def __init__(self, server: Server) -> None:
        self.server, self.folder, self.tier = server, server.folder, server.tier
        self.directory = self.folder / "backup"
        self.set = self.directory / "sets" / self.tier
        self.commit = os.environ.get("BACKUP_TEST_COMMIT", "")
        # Further settings.
        self.more: dict[str, t.Any] = {}
        if not (repository := self.folder / "repository" / self.tier).exists():
            restic_repositories.create(repository, settings_in(self.folder).secret(self.tier))

    def source(self) -> pathlib.Path:
        return python_path(self.commit, self.folder)

    def start(self, *arguments: str, pause_at: str = "") -> subprocess.Popen[str]:
        repositories = [self.folder / "repository"]
        settings = dataclasses.asdict(settings_in(self.directory, ca_file=self.server.ca_file, repositories=repositories))
        del settings["tiers"]
        file, logins = self.folder / "backup.json", self.folder / "logins.json"
        file.write_text(json.dumps({**settings, **self.more, self.tier: self.server.config}, default=str))
        logins.write_text(json.dumps({self.tier: self.server.login}))
        # As bare as a service's.
        environment = {name: value for name, value in os.environ.items() if name in ("HOME", "DOCKER_HOST")}
        environment.update(PYTHONPATH=str(self.source()), PATH=f"{programs()}:{os.environ['PATH']}")
        command = [sys.executable, backup_runner.__file__, str(self.folder), pause_at, f"--settings={file}", *arguments]
        pipes: dict[str, t.Any] = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with logins.open() as stream:
            return subprocess.Popen(command, env=environment, stdin=stream, text=True, start_new_session=True, **pipes)

    def run(self, *arguments: str) -> Run:
        return finish(self.start(*arguments))

    def succeed(self, *arguments: str) -> t.Any:
        done = self.run(*arguments)
        assert done.code == 0, f"{arguments}: {done.errors}"
        return json.loads(done.output or "{}")

    def refusal(self, *arguments: str) -> str:
        """The code with which the check before a restore fails."""
        done = self.run("check", *arguments)
        assert done.code == 1 and "Traceback" not in done.errors, done.errors
        return done.errors.partition(":")[0]

    def back_up(self) -> str:
        """Returns a time for --to, which has all that was written before the call."""
        time.sleep(1)
        self.succeed("ledger")
        time.sleep(3 if self.tier == "minio" else 0)  # it takes what was there two seconds before
        state = self.succeed("run")[self.tier]
        if isinstance(self.server, MongoDB):  # the second in which a dump ends is out of reach
            time.sleep(1)
            self.server.client.admin.command("appendOplogNote", data={})
            state = self.succeed("run")[self.tier]
        return iso(state["recovery_point"])

    def restore(self, *options: str) -> t.Any:
        return self.succeed("restore", "--into-place", *options)[self.tier]

    def recover(self) -> t.Any:
        """As disaster_recovery.yml does it: only the repository is left, and the server is empty. Returns the report."""
        shutil.rmtree(self.directory)
        self.server.recreate()
        self.directory.mkdir()
        (self.directory / "recovery.json").write_text(json.dumps({self.tier: None}))
        report = self.restore("--no-safety-copy", "--recovery")
        (self.directory / "recovery.json").unlink()
        return report

    @contextlib.contextmanager
    def paused(self, where: str, *arguments: str, kill: bool = False) -> t.Iterator[None]:
        """The block runs while the program waits at a breakpoint. The program is then killed, or has to succeed."""
        process, mark = self.start(*arguments, pause_at=where), self.folder / "paused"
        try:
            wait(f"the program is at {where}", lambda: mark.exists() or process.poll() is not None, SECONDS)
            assert mark.exists(), f"{where} was not reached: {finish(process).errors}"
            yield
            if not kill:
                mark.unlink()
                done = finish(process)
                assert done.code == 0, done.errors
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
                finish(process)
            mark.unlink(missing_ok=True)


def finish(process: subprocess.Popen[str]) -> Run:
    try:
        output, errors = process.communicate(timeout=SECONDS)
    finally:
        process.kill()
    return Run(process.returncode, output, errors)


@contextlib.contextmanager
def backed_up(server: Server) -> t.Iterator[BackupHost]:
    """Start the server. All containers and files are removed at the end."""
    name = backup_runner.name_of(server.folder)
    try:
        server.recreate()
        yield BackupHost(server)
    finally:
        server.remove()
        for container in docker("ps", "--all", "--quiet", f"--filter=label={name}").split():
            docker("rm", "--force", "--volumes", container)
        for network in docker("network", "ls", "--quiet", f"--filter=label={name}").split():
            docker("network", "rm", network)
        shutil.rmtree(server.folder, ignore_errors=True)
