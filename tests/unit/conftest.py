# SPDX-License-Identifier: GPL-3.0-or-later
"""Fails a unit test that starts a playbook or a server, in its fixtures too.

The guard sees what the test's own process starts. Plain tools are allowed, and so are the scripts that a test writes
into its temporary directory to stand in for a program.
"""

from __future__ import annotations

import gc
import os
import pathlib
import re
import shutil
import socket
import subprocess

import pytest

REFUSED = re.compile(
    r"ansible(-\w+)?|corrente|molecule|docker(-registry)?|podman|chromium|haproxy|java|minio|mongod|nginx|ntfy"
    r"|otelcol|postgres|prometheus(-.+)?|redis-(server|sentinel)|rsyslogd|sshd|victoria-logs-prod"
)


def refused_program(words, path, temporary):
    """The name of the program if a unit test may not start it."""
    found = shutil.which(words[0], path=path)
    if not found or pathlib.Path(found).resolve().is_relative_to(temporary):
        return None
    name = os.path.basename(found)
    if name.startswith("python") and len(words) > 1:
        name = words[2].partition(".")[0] if words[1] == "-m" else os.path.basename(words[1])
    if name == "docker-compose":
        return None if "config" in words else name
    return name if REFUSED.fullmatch(name) else None


class Guard:
    def __init__(self):
        self.temporary, self.refusal = None, None

    def refuse(self, action):
        self.refusal = f"A unit test must not {action}. Move the test to tests/integration."
        pytest.fail(self.refusal)

    def watch(self):
        """Wraps one phase of a test. Tests of other folders in the same run are not affected."""
        start, self.refusal = subprocess.Popen.__init__, None

        def checked_start(process, args, *more, **options):
            words = [args] if isinstance(args, (str, bytes, os.PathLike)) else args
            path = os.pathsep.join(os.get_exec_path(options.get("env")))
            if name := refused_program([os.fsdecode(word) for word in words], path, self.temporary):
                self.refuse(f"start {name}")
            start(process, args, *more, **options)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(subprocess.Popen, "__init__", checked_start)
            patch.setattr(socket.socket, "listen", lambda *_arguments: self.refuse("listen on a socket"))
            result = yield
        # The test, or a thread of it, has swallowed the failure.
        if self.refusal:
            pytest.fail(self.refusal)
        return result


GUARD = Guard()


def pytest_collection_finish():
    # The modules and the collected tests stay to the end, so the garbage collector need not search them.
    gc.freeze()


@pytest.fixture(scope="session", autouse=True)
def directory_of_stand_ins(tmp_path_factory):
    GUARD.temporary = tmp_path_factory.getbasetemp()


@pytest.fixture(autouse=True)
def no_marks_of_other_folders(request):
    for mark in request.node.iter_markers():
        if mark.name in ("servers", "long"):
            GUARD.refuse(f"have the mark {mark.name}")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup():
    return (yield from GUARD.watch())


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call():
    return (yield from GUARD.watch())


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown():
    return (yield from GUARD.watch())
