# SPDX-License-Identifier: GPL-3.0-or-later
"""The dry run of a major upgrade of PostgreSQL: restores the newest backup, upgrades that copy, and checks it."""

from __future__ import annotations

import os
import pathlib
import time

from ...plugins.module_utils._base.locks import locked
from ..backup_base.containers import Scratch, docker
from ..backup_base.settings import Failure, Json, Settings, write
from ..postgresql.client import programs_of
from ..postgresql.restore import Copy, major_in
from .restore import bring_back, find, room, scratch_in

TIER, NAME = "postgresql", "postgresql-upgrade"
NEW = "upgraded"
SHUTDOWN_TIMEOUT = 3600
LOGIN = ["--env=PGHOST=/tmp", "--env=PGUSER=postgres"]
# As connection strings, so that a name stays a name.
DATABASES = r"""
SELECT 'postgresql:///' || regexp_replace(encode(convert_to(datname, 'UTF8'), 'hex'), '..', '%\&', 'g')
FROM pg_database WHERE datallowconn
"""
UPDATE_EXTENSIONS = """
SET search_path = pg_catalog; SET transaction_read_only = off;
DO $$ DECLARE old name; BEGIN
    FOR old IN SELECT name FROM pg_available_extensions WHERE installed_version <> default_version LOOP
        EXECUTE format('ALTER EXTENSION %I UPDATE', old);
    END LOOP;
END $$
"""


class Conversion:
    """A stopped data directory `old`, and a container in which the new version's programs work on it."""

    def __init__(self, scratch: Scratch, config: Json, old: pathlib.Path, major: int) -> None:
        self.old, self.new, self.major, self.config = old, old.with_name(NEW), major, config
        self.owner, self.container = old.stat().st_uid, f"{scratch.prefix}.{NAME}"
        options = [f"--volume={old.parent}:/set", "--workdir=/set", f"--user={self.owner}:{self.owner}", *LOGIN]
        limits = ["--init", "--memory=1g", "--shm-size=256m"]
        scratch.start(NAME, config["image"], "infinity", options=[*options, *limits], entrypoint="sleep")

    def run(self, program: str, *words: str) -> str:
        try:
            # Findings are on the standard output, and warnings would hide them.
            command = ["sh", "-c", '"$0" "$@" 2>&1', f"{programs_of(self.major)}/{program}", *words]
            return docker("exec", "--env=PGOPTIONS=--client_min_messages=error", self.container, *command)
        except Failure as exc:
            files = [file for file in self.new.glob("pg_upgrade_output.d/*/**/*.*") if file.name in str(exc)]
            logs = "".join(file.read_text(encoding="utf-8", errors="replace") for file in files)
            cause = logs.partition("Command was:")[0][-600:] or exc
            raise Failure("UPGRADE", f"{program} of PostgreSQL {self.major} failed: {cause}") from exc

    def configure(self, directory: pathlib.Path) -> None:
        """The member's own settings name files that this host does not have."""
        libraries = self.config["libraries"].replace("'", "''")
        lines = [
            f"shared_preload_libraries = '{libraries}'",
            "listen_addresses = ''",
            "unix_socket_directories = '/tmp'",
            "max_locks_per_transaction = 1024",
            "max_prepared_transactions = 200",
            "fsync = off",
        ]
        for name, text in {"postgresql.conf": "\n".join(lines), "pg_hba.conf": "local all postgres trust"}.items():
            write(directory / name, f"{text}\n")
            os.chown(directory / name, self.owner, self.owner)

    def convert(self) -> float:
        """Returns the seconds that pg_upgrade took."""
        self.run("initdb", "--username=postgres", "--data-checksums", "--no-sync", NEW)
        self.configure(self.old)
        self.configure(self.new)
        old = [f"--old-bindir={programs_of(major_in(self.old))}", f"--old-datadir={self.old.name}"]
        began = time.monotonic()
        self.run("pg_upgrade", *old, f"--new-datadir={NEW}", "--link", "--no-sync", "--jobs=2")
        return round(time.monotonic() - began, 1)

    def check(self) -> None:
        """pg_amcheck also finds an index whose order differs with the new version's ICU library."""
        self.run("pg_ctl", "start", f"--pgdata={NEW}", "--log=/tmp/server.log")
        for database in self.run("psql", "--no-align", "--tuples-only", f"--command={DATABASES}").split():
            self.run("psql", f"--dbname={database}", f"--command={UPDATE_EXTENSIONS}")
        self.run("pg_amcheck", "--all", "--install-missing", "--jobs=2")


def dry_run(settings: Settings, major: int | None) -> Json:
    """Raises Failure if the upgrade would fail."""
    if major is None or TIER not in settings.tiers:
        raise Failure("UNKNOWN", "try-upgrade needs a platform with PostgreSQL, and a major version: --version 18.")
    with locked(settings.directory / "restore.lock"), room(settings), scratch_in(settings) as scratch:
        restored = bring_back(settings, TIER, find(settings, TIER, None), None, scratch)
        findings = [*restored.revived.wrong, *restored.revived.damaged.values(), *restored.revived.repaired]
        if findings:
            raise Failure("WRONG", f"The restored data are damaged before the upgrade: {'; '.join(findings)}")
        copy: Copy = restored.revived.detail
        scratch.stop(TIER, SHUTDOWN_TIMEOUT)
        conversion = Conversion(scratch, settings.tiers[TIER], copy.home / copy.base, major)
        seconds = conversion.convert()
        conversion.check()
        return {"snapshot": restored.report["snapshot"], "version": major, "seconds": seconds}
