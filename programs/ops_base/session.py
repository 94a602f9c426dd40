# SPDX-License-Identifier: GPL-3.0-or-later
"""What every verb needs: its end with the SSH connection, the audit trail, and Docker."""

from __future__ import annotations

import contextlib
import json
import os
import select
import signal
import syslog
import threading
import typing as t

from ...plugins.module_utils._base import docker as engine

SIGNALS = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)


class Refusal(Exception):
    """Its text is for the operator."""


def ignore_signals() -> None:
    """Call it before cleaning up."""
    for number in SIGNALS:
        signal.signal(number, signal.SIG_IGN)


@contextlib.contextmanager
def signals_held() -> t.Iterator[None]:
    """For cleaning up after a part of the work. A signal that arrives meanwhile acts after the block."""
    arrived: list[int] = []
    handlers = {number: signal.signal(number, lambda which, _frame: arrived.append(which)) for number in SIGNALS}
    try:
        yield
    finally:
        for number, handler in handlers.items():
            signal.signal(number, handler)
        if arrived:
            signal.raise_signal(arrived[0])


def end_with_connection() -> None:
    """Raises SystemExit in the main thread when the operator is gone, so that `finally` cleans up."""

    def end(number: int, _frame: object) -> t.NoReturn:
        ignore_signals()
        raise SystemExit(128 + number)

    def watch(main_thread: int) -> None:
        # Without a terminal sshd sends no signal. It closes its end of the output.
        output = select.poll()
        output.register(1, 0)
        output.poll()
        signal.pthread_kill(main_thread, signal.SIGHUP)

    for number in SIGNALS:
        signal.signal(number, end)
    threading.Thread(target=watch, args=[threading.get_ident()], daemon=True).start()


def audit(event: str, **details: t.Any) -> None:
    syslog.openlog("platform-audit", facility=syslog.LOG_AUTHPRIV)
    syslog.syslog(syslog.LOG_NOTICE, json.dumps({"event": event, "user": os.environ.get("SUDO_USER", "root"), **details}))


def docker(*words: str, check: bool = True) -> str:
    """In a session of its own, which the end of the operator's terminal does not interrupt."""
    code, out, err = engine.run(*words, start_new_session=True)
    if code and check:
        raise Refusal(f"docker {words[0]} failed: {err.strip()}")
    return out
