# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the repositories whose servers are down, so that a person does not wait for restic's retries."""

from __future__ import annotations

import functools
import ssl
import time
import urllib.parse
import urllib.request

from ...plugins.module_utils._base import web
from ...plugins.module_utils._base.parallel import together
from ...plugins.module_utils._base.times import still_missing
from ..backup_base import peers
from ..backup_base.settings import Settings

# Seconds for one answer, for a server that restarts, and for which a server that is down is not tried again.
TIMEOUT, RESTART, REMEMBERED = 10.0, 3.0, 60.0

# By repository: when its server was found to be down, and why.
DOWN: dict[str, tuple[float, str]] = {}


def silence_of(server: urllib.parse.SplitResult) -> str:
    """Returns why a server gives no answer, or nothing. It sends no login, and leaves other faults to restic."""
    tls = web.unverified() if server.scheme == "https" else None
    try:
        web.fetch(server.hostname or "", server.port or (443 if tls else 80), "/", tls, timeout=TIMEOUT)
    except TimeoutError:
        return f"no answer within {TIMEOUT:.0f} s"
    except web.FAILURES as error:
        # The status of an answer, or a fault of TLS, shows that the server runs.
        if isinstance(error, OSError) and error.strerror and not isinstance(error, ssl.SSLError):
            return error.strerror.lower()
    return ""


def detect(settings: Settings) -> None:
    """Asks the servers of all repositories at once. Other backup hosts may be off, and have a check of their own."""
    asking = {}
    for path in settings.repositories:
        server = urllib.parse.urlsplit(path.partition(":")[2])
        # Only restic knows whether it takes a proxy to that server.
        is_direct = server.scheme in ("http", "https") and server.scheme not in urllib.request.getproxies()
        if is_direct and path not in peers.others(settings):
            asking[path] = functools.partial(still_missing, functools.partial(silence_of, server), RESTART, 0.5)
    DOWN.update({path: (time.monotonic(), cause) for path, cause in together(asking).items() if cause})


def cause_of(path: str) -> str:
    """Returns why a repository was just found to be down, or nothing."""
    found, cause = DOWN.get(path, (0.0, ""))
    return cause if time.monotonic() - found < REMEMBERED else ""
