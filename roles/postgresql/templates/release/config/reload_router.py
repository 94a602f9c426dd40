# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the running router its renewed certificate. Its connections stay."""

from __future__ import annotations

import pathlib
import socket
import sys

FILE = "/live/tls/private/router.pem"


def tell(command: str) -> str:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(30)
        connection.connect("/tmp/router.sock")
        connection.sendall(f"{command}\n".encode())
        return connection.makefile().read()


def main() -> str | None:
    # An empty line would end the payload.
    lines = "\n".join(filter(None, pathlib.Path(FILE).read_text(encoding="utf-8").splitlines()))
    said = tell(f"set ssl cert {FILE} <<\n{lines}\n") + tell(f"commit ssl cert {FILE}")
    return None if "Success" in said else f"The router did not take its certificate: {said}"


if __name__ == "__main__":
    sys.exit(main())
