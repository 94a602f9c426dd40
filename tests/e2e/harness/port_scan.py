# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the ports of the lab's hosts that a container outside every inventory can reach."""

from __future__ import annotations

import json
import subprocess

from harness import support

# Runs on the outsider: tries ports of addresses, at most 400 at a time, and prints those that accept a connection.
SCANNER = """
import asyncio, errno, json, socket, sys
wanted = json.load(sys.stdin)
limit = asyncio.Semaphore(400)
async def probe(address, port):
    async with limit:
        with socket.socket() as connection:
            connection.setblocking(False)
            connection.connect_ex((address, port))
            await asyncio.sleep(1.5)
            # The kernel completes the handshake even if this process gets no processor. A second connect tells the result.
            accepted = connection.connect_ex((address, port)) in (0, errno.EISCONN, errno.ECONNRESET, errno.EPIPE)
        return [address, port] if accepted else None
async def main():
    found = await asyncio.gather(*(probe(a, p) for a, ports in wanted.items() for p in ports))
    print(json.dumps(sorted(row for row in found if row)))
asyncio.run(main())
"""


def scan(outsider: str, wanted: dict[str, list[int]]) -> set[tuple[str, int]]:
    out = subprocess.run(
        ["docker", "exec", "--interactive", outsider, "python3", "-c", SCANNER],
        input=json.dumps(wanted),
        capture_output=True,
        text=True,
        check=True,
        timeout=240,
    ).stdout
    return {(address, port) for address, port in json.loads(out)}


def listening(host: str) -> set[int]:
    """Ports on which anything on the host listens, published container ports included."""
    out = support.ssh(host, "ss -Hltn | awk '{print $4}' | sed 's/.*://'; docker ps --format '{{.Ports}}' | grep -o ':[0-9]*->' | tr -dc '0-9\\n'")
    return {int(line) for line in out.split()}
