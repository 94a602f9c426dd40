# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs of `corrente db`. A login is the first line of standard input. Each database has a db.py."""

from __future__ import annotations

import contextlib
import importlib
import json
import os
import pathlib
import shlex
import signal
import sys
import tempfile
import typing as t

from ...plugins.module_utils._base import docker, locks
from ...plugins.module_utils._release.data_directories import BEFORE_IMPORT
from ..ops_base import db_files
from ..ops_base.db_client import Login, client_for, member_of
from ..ops_base.session import Refusal, audit, ignore_signals

SHELL = "/tmp/shell"


def read_login(event: str) -> Login:
    login = Login(**json.loads(sys.stdin.buffer.readline()))
    audit(event, app=login.app, service=login.service, database=login.database)
    return login


@contextlib.contextmanager
def opened(login: Login) -> t.Iterator[t.Any]:
    with client_for(login) as client:
        driver = importlib.import_module(f"..{login.service}.db", __package__).Database
        try:
            yield driver(client)
        except driver.ERRORS as error:
            advice = "Run `corrente status`, and `corrente deploy` if the application is new."
            raise Refusal(f"{login.service}: {str(error).strip()}\n{advice}") from None


def hold(answer: t.Any) -> int:
    """Answers, and waits until the operator's side closes the input."""
    print(json.dumps(answer), flush=True)
    sys.stdin.buffer.read()
    return 0


def db_member(tier: str) -> dict[str, bool]:
    return {"runs": member_of(tier) is not None}


def db_open(terminal: bool) -> int:
    """Holds a container for db_shell, whose terminal would echo a login. The second line has the arguments."""
    with opened(read_login("db shell")) as database:
        words, variables = database.shell(json.loads(sys.stdin.buffer.readline()), terminal)
        database.client.demand(words[0])
        lines = [f"export {name}={shlex.quote(value)}" for name, value in variables.items()]
        database.client.write(SHELL, "\n".join([*lines, f"exec {shlex.join(words)}\n"]))
        return hold(database.client.name)


def db_shell(container: str, terminal: bool) -> t.NoReturn:
    # Docker's own keys begin with Ctrl-P, which shells use for their history.
    options = ["--tty", "--detach-keys=ctrl-^,ctrl-^"] if terminal else []
    words = docker.command("exec", "--interactive", *options, "--", container, "sh", SHELL)
    os.execvp(words[0], words)


def db_tunnel(read_only: bool) -> int:
    """Names the primary and a login. One that can only read exists until the operator's side closes the input."""
    with contextlib.ExitStack() as held:
        database = held.enter_context(opened(read_login("db tunnel")))
        login, (address, port) = database.login, database.primary()
        username, password = held.enter_context(database.reader()) if read_only else (login.username, login.password)
        answer = {"address": address, "port": port, "database": login.database}
        authority = database.client.member.ca_file.read_text()
        return hold({**answer, "username": username, "password": password, "authority": authority})


def db_dump(plain: bool) -> int:
    with opened(read_login("db dump")) as database:
        database.dump(sys.stdout.buffer, plain)
    return 0


def db_receive(tier: str, path: str) -> int:
    """Holds a dump for db_stage, under a name that ends with this process.

    Without ``path`` it comes in blocks, each after a line with its length. The last one is empty.
    """
    member = member_of(tier)
    if member is None:
        raise Refusal(f"{tier} does not run on this host. Run `corrente status`.")
    if path and not os.path.isfile(path):
        raise Refusal(f"This host has no file {path!r}.")
    with open(path, "rb") if path else tempfile.TemporaryFile(dir=member.root) as file:
        while not path and (size := int(sys.stdin.buffer.readline())):
            db_files.demand_space(member.root)
            file.write(sys.stdin.buffer.read(size))
        file.flush()
        return hold(f"/proc/{os.getpid()}/fd/{file.fileno()}")


@contextlib.contextmanager
def watched(path: str, directory: pathlib.Path) -> t.Iterator[None]:
    """Raises Refusal in the block when the dump is taken away, or before the disk is full."""

    def check(*_signal: object) -> None:
        if not os.path.isfile(path):
            raise Refusal(f"This host has no file {path!r}, or the import was cancelled.")
        db_files.demand_space(directory)
        signal.alarm(1)

    signal.signal(signal.SIGALRM, check)
    try:
        check()
        yield
        check()
    finally:
        signal.alarm(0)


def db_inspect(path: str) -> str:
    """Says what an import would leave out. Empty for a database that loads all of a dump."""
    with opened(read_login("db inspect")) as database:
        if not hasattr(database, "inspect"):
            return ""
        root = database.client.member.root
        with watched(path, root / "data"), db_files.unpacked(path, root) as dump:
            lines = database.inspect(dump).report()
    return "\n- ".join(["The import leaves out:", "roles, owners, grants, tablespaces and database settings", *lines])


@contextlib.contextmanager
def importing(login: Login, is_last: bool = False) -> t.Iterator[tuple[t.Any, pathlib.Path]]:
    """Yields the database and the directory of its saved copies, for one step of an import.

    It removes the loaded dump after a step that fails or ``is_last``.
    """
    with contextlib.ExitStack() as held, opened(login) as database:
        directory = database.client.member.root / BEFORE_IMPORT / login.database
        directory.mkdir(0o700, parents=True, exist_ok=True)
        # A step can outlive the run that holds the platform's lock.
        if not held.enter_context(locks.locked(directory, wait=False)):
            raise Refusal(f"Another import into {login.database} is running. Wait for its end.")
        is_needed = False
        try:
            yield database, directory
            is_needed = not is_last
        except database.ERRORS as error:
            raise Refusal(str(error)) from None
        finally:
            ignore_signals()
            # A client that still loads would create its collections again.
            database.client.end()
            if not is_needed:
                # The next import removes what is left.
                with contextlib.suppress(database.ERRORS):
                    database.tidy()


def db_stage(path: str, source: str) -> dict[str, t.Any]:
    """Loads a dump beside the live data. db_exchange finds it by `staged`."""
    with importing(read_login("db import")) as (database, directory):
        database.tidy()
        with watched(path, database.client.member.root / "data"), db_files.unpacked(path, directory) as dump:
            return {"staged": database.stage(dump, source)}


def db_save(path: str) -> dict[str, str]:
    """Saves the live data, whose writers have stopped. Taking the dump at ``path`` away still cancels the import."""
    # pylint: disable-next=used-before-assignment
    with importing(read_login("db save")) as (database, directory), watched(path, database.client.member.root / "data"):
        return {"backup": str(db_files.keep(directory, database.SUFFIX, database.dump))}


def db_exchange(staged: t.Any, backup: str) -> dict[str, str]:
    """Puts the loaded dump in place of the live data. `unchanged` has the cause if it could not begin."""
    login, has_begun = read_login("db exchange"), False
    try:
        with importing(login, is_last=True) as (database, directory):
            ignore_signals()
            has_begun = True
            database.exchange(staged)
    except (Refusal, OSError) as error:
        if has_begun:
            raise
        return {"unchanged": str(error)}
    audit("db imported", app=login.app, service=login.service, database=login.database, backup=backup)
    db_files.prune(directory / os.path.basename(backup))
    return {}


def db_discard() -> int:
    """Removes the loaded dump of an import that is given up."""
    with importing(read_login("db discard"), is_last=True):
        return 0
