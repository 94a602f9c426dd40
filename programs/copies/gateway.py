# SPDX-License-Identifier: GPL-3.0-or-later
"""The only ways into and out of the network of a copy. Each is a port of HAProxy with a fixed destination."""

from __future__ import annotations

import ipaddress
import os
import pathlib
import socket
import typing as t

from ..backup_base.containers import docker
from ..backup_base.settings import Failure, write
from .place import UID, Place
from .recipe import Recipe

OLD, NEW = "old", "new"
HEAD = """\
global
    maxconn 512
    nbthread 1
resolvers engine
    nameserver engine 127.0.0.11:53
    hold valid 100ms
    timeout retry 100ms
defaults
    mode tcp
    retries 0
    timeout connect 3s
    timeout client 24h
    timeout server 24h
"""
INBOUND = """\
listen {name}
    bind /sockets/{name} mode 600
    tcp-request inspect-delay 2s
    tcp-request content do-resolve(txn.address,engine,ipv4) str({name}.invalid)
    tcp-request content reject unless {{ var(txn.address) -m ip {network} }}
    tcp-request content set-dst var(txn.address)
    server app 0.0.0.0:{port}
"""


class Way(t.NamedTuple):
    """A port at an address in a network of Docker."""

    network: str
    address: str
    port: int
    tls: bool = False


def section(way: Way) -> str:
    # The certificate is the temporary server's own.
    tls = " ssl verify none" if way.tls else ""
    return f"listen port-{way.port}\n    bind :{way.port}\n    server to {way.address}:{way.port}{tls}\n"


def socket_of(place: Place, release: str) -> pathlib.Path:
    return place.home / "gateway" / release


def frontends_of(recipe: Recipe) -> dict[str, Recipe]:
    """Returns them by the name of their socket. An application's own name could make its path too long."""
    return {f"frontend{number}": each for number, each in enumerate(recipe.frontends, 1)}


def start_proxy(
    place: Place, name: str, image: str, aliases: t.Iterable[str], ways: t.Collection[Way], more: str = ""
) -> None:
    folder, container = place.home / name, f"{place.inner}-{name}"
    write(folder / "haproxy.cfg", HEAD + "".join(map(section, ways)) + more)
    for path in (folder, folder / "haproxy.cfg"):
        os.chown(path, UID, UID)
    options = [f"--name={container}", f"--user={UID}:{UID}", "--cap-drop=ALL", "--read-only", "--memory=64m"]
    options += ["--sysctl=net.ipv4.ip_forward=0", f"--volume={folder}:/sockets", f"--network={place.inner}"]
    options += [f"--network-alias={alias}" for alias in aliases]
    docker("create", *options, "--entrypoint=haproxy", image, "-db", "-f", "/sockets/haproxy.cfg")
    for network in {way.network for way in ways}:
        docker("network", "connect", network, container)
    docker("start", container)


def start(place: Place, recipe: Recipe, stores: t.Mapping[str, Way]) -> None:
    """The application finds each store under its service's name, and this host finds each release at a socket."""
    network = docker("network", "inspect", "--format={{(index .IPAM.Config 0).Subnet}}", place.inner).strip()
    releases = {OLD: recipe, NEW: recipe, **frontends_of(recipe)}
    inbound = [INBOUND.format(name=name, port=each.port or 1, network=network) for name, each in releases.items()]
    start_proxy(place, "gateway", recipe.proxy_image, stores, stores.values(), "".join(inbound))


def outgoing_ways(recipe: Recipe, resolve: t.Callable[[str], str] = socket.gethostbyname) -> dict[str, list[Way]]:
    """By host name. Raises Failure."""
    found = {}
    for host, ports in recipe.outgoing.items():
        subject = f"platform_apps.{recipe.app}.copies allows {host}"
        try:
            address = ipaddress.ip_address(resolve(host))
        except OSError:
            raise Failure("OUTGOING", f"{subject}. Accepted is a name that the backup host can resolve.") from None
        if address.is_loopback or address.is_link_local or set(ports) & set(recipe.closed.get(str(address), ())):
            raise Failure("OUTGOING", f"{subject}, which is {address}. Accepted is a server outside the platform.")
        found[host] = [Way("bridge", str(address), port) for port in ports]
    return found


def open_outgoing(place: Place, recipe: Recipe, ways: t.Mapping[str, list[Way]]) -> None:
    """Each host has a proxy of its own, since two may have the same port."""
    for number, host in enumerate(ways):
        start_proxy(place, f"outgoing-{number}", recipe.proxy_image, [host], ways[host])
