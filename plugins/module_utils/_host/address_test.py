# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether the network lets this host hold a virtual address.

The host takes the address for a moment, and connects from it to another host. That needs both directions: the network
must let packets from the address out, and deliver the answers.

Private to this collection.
"""

from __future__ import annotations

import json
import os
import socket
import struct
import subprocess

HELD, IN_USE, NOT_DELIVERED, NOT_TRIED = "held", "in use", "not delivered", "not tried"
# After this time the kernel removes the address, also if this process was killed.
LIFETIME = 10
ANSWER_SECONDS, SILENCE_SECONDS = 4.0, 0.4
# A load balancer or another machine answers on one of them.
USUAL_PORTS = (22, 80, 443)
ARP, ETHERNET = 0x0806, 1


def answers(address: str, port: int, seconds: float, source: str = "") -> bool:
    """Whether a machine has the address. One that refuses the connection has it too."""
    try:
        socket.create_connection((address, port), seconds, (source, 0)).close()
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
    return True


def ip(*words: str) -> str:
    search = os.pathsep.join([os.environ.get("PATH", os.defpath), "/usr/sbin"])
    return subprocess.run(["ip", *words], capture_output=True, text=True, check=True, env={"PATH": search}).stdout


def interface_of(address: str) -> str:
    """The name of the interface that has the address. Empty if none has."""
    for entry in json.loads(ip("-json", "address", "show", "to", address)):
        if entry.get("ifname"):
            return str(entry["ifname"])
    return ""


def announce(address: str, interface: str) -> None:
    """Sends a gratuitous ARP request, as keepalived does. Neighbours may remember the host that was tried before."""
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface, ARP))
        _name, _protocol, _direction, kind, own = link.getsockname()
        if kind == ETHERNET:
            packed, everybody = socket.inet_aton(address), b"\xff" * 6
            request = struct.pack("!HHBBH", ETHERNET, 0x0800, 6, 4, 1) + own + packed + everybody + packed
            link.sendto(request, (interface, ARP, 0, 0, everybody))


def is_in_use(address: str) -> bool:
    return any(answers(address, port, SILENCE_SECONDS) for port in USUAL_PORTS)


def attempt(virtual: str, own: str, peer: str, port: int, interface: str = "") -> str:
    """Returns one of the four outcomes. ``own`` is this host's address, and ``port`` one that ``peer`` answers on."""
    if is_in_use(virtual):
        return IN_USE
    try:
        interface = interface or interface_of(own)
        # If the peer does not answer the host's own address, its silence would say nothing about the virtual one.
        if not interface or not answers(peer, port, ANSWER_SECONDS, own):
            return NOT_TRIED
        entry = f"{virtual}/32", "dev", interface
        ip("address", "add", *entry, "valid_lft", str(LIFETIME), "preferred_lft", str(LIFETIME))
        try:
            announce(virtual, interface)
            return HELD if answers(peer, port, ANSWER_SECONDS, virtual) else NOT_DELIVERED
        finally:
            ip("address", "delete", *entry)
    except (OSError, subprocess.CalledProcessError):
        return NOT_TRIED
