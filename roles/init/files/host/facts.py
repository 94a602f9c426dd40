# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints what init needs to know of a host, as JSON. It runs there as the user who logs in."""

from __future__ import annotations

import contextlib
import fcntl
import getpass
import json
import os
import pathlib
import socket
import struct
import subprocess

SIOCGIFADDR = 0x8915


def interfaces() -> dict[str, str]:
    """The first IPv4 address of each interface. A minimal image may have no program `ip`."""
    found = {}
    with socket.socket() as asking:
        for _index, name in socket.if_nameindex():
            try:
                answer = fcntl.ioctl(asking, SIOCGIFADDR, struct.pack("256s", name.encode()))
            except OSError:
                continue
            found[name] = socket.inet_ntoa(answer[20:24])
    return found


def has_containers() -> bool:
    for path in pathlib.Path("/proc").glob("[0-9]*/comm"):
        with contextlib.suppress(OSError):
            if path.read_bytes().startswith(b"containerd-shim"):
                return True
    return False


def ipv6_interfaces() -> list[str]:
    """Those with an IPv6 address of global scope. A kernel without IPv6 lacks the file."""
    try:
        with open("/proc/net/if_inet6", encoding="utf-8") as stream:
            return [name for *_address, scope, _flags, name in map(str.split, stream) if scope == "00"]
    except OSError:
        return []


def gateways() -> list[str]:
    """Those of the IPv4 routes. The kernel prints each as a number in the machine's byte order."""
    try:
        with open("/proc/net/route", encoding="utf-8") as stream:
            numbers = {int(line.split()[2], 16) for line in list(stream)[1:]}
    except OSError:
        return []
    return [socket.inet_ntoa(struct.pack("=I", number)) for number in sorted(numbers) if number]


def main() -> None:
    client, _client_port, address, port = os.environ["SSH_CONNECTION"].split()
    facts = {
        "login": getpass.getuser(),
        "machine": os.uname().machine,
        "cpus": len(os.sched_getaffinity(0)),
        "memory_mib": os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // 2**20,
        "ssh_address": address,
        "ssh_port": int(port),
        "ssh_client": client,
        "gateways": gateways(),
        "interfaces": interfaces(),
        "system": subprocess.getoutput('. /etc/os-release && echo "$ID $VERSION_ID"'),
        "kernel": os.uname().release,
        "kernel_signature": subprocess.getoutput("cat /proc/version_signature 2>/dev/null"),
        "kernel_images": [path.name for path in pathlib.Path("/boot").glob("vmlinuz-*")],
        "has_containers": has_containers(),
        "ipv6_interfaces": ipv6_interfaces(),
    }
    print(json.dumps(facts))


if __name__ == "__main__":
    main()
