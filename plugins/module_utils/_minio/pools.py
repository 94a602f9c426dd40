# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the pools of connections to MinIO, which use the tunnel where there is one. It needs urllib3."""

from __future__ import annotations

import socket
import typing as t

import urllib3
from urllib3.connection import HTTPSConnection
from urllib3.exceptions import ConnectTimeoutError, NewConnectionError

from .._base import tunnel


class Connection(HTTPSConnection):
    def _new_conn(self) -> socket.socket:
        """Opens the socket below TLS, as urllib3's own class for SOCKS does."""
        try:
            return tunnel.connect(self.host, self.port, t.cast(float, self.timeout))
        except socket.timeout as error:
            raise ConnectTimeoutError(self, f"Connection to {self.host} timed out.") from error
        except OSError as error:
            raise NewConnectionError(self, f"Failed to establish a new connection: {error}") from error


class Pool(urllib3.HTTPSConnectionPool):
    ConnectionCls = Connection


def manager(**options: t.Any) -> urllib3.PoolManager:
    made = urllib3.PoolManager(**options)
    made.pool_classes_by_scheme = {**made.pool_classes_by_scheme, "https": Pool}
    return made
