# SPDX-License-Identifier: GPL-3.0-or-later
"""The host restarts a member that hangs."""

import shlex

import pytest

from harness import support

pytestmark = pytest.mark.long

# Holds a process as a debugger does, until it is killed. The healer would see SIGSTOP without asking the port.
HANG = """import ctypes, os, sys
PTRACE_ATTACH, pid = 16, int(sys.argv[1])
assert ctypes.CDLL(None).ptrace(PTRACE_ATTACH, pid, 0, 0) == 0
while os.WIFSTOPPED(os.waitpid(pid, 0)[1]):
    pass
"""


def prepare(notes):
    notes.site.write(healing={"healing_after_seconds": 10})


def test_a_member_that_hangs_is_restarted(notes):
    def started():
        return notes.site.on_host("docker inspect -f '{{.State.StartedAt}}' redis-cache-1")

    before, process = started(), "$(docker inspect -f '{{.State.Pid}}' redis-cache-1)"
    notes.site.on_host(f"systemd-run python3 -c {shlex.quote(HANG)} {process}")
    print(f"Restarted after {support.wait_for('the restart', lambda: started() != before, 240, 3):.0f} s")
