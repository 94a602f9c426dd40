# SPDX-License-Identifier: GPL-3.0-or-later
"""Pebble, Let's Encrypt's test server, with its name server. Both run on this machine, and the lab's hosts reach them."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
import tempfile
import typing as t
import urllib.request

from ports import free_ports

from harness import lab_hosts, support

TOOLS = support.REPO / ".cache" / "bin"
MODULES = ["github.com/letsencrypt/pebble/v2/cmd/pebble@v2.10.1", "github.com/letsencrypt/pebble/v2/cmd/pebble-challtestsrv@v2.10.1"]


def go_image() -> str:
    """The base with which the lab's images were compiled, official or of the lab's own making."""
    names = lab_hosts.docker("images", "--format", "{{.Repository}}:{{.Tag}}").split()
    return next(name for name in names if name.rsplit("/", 1)[-1] == "golang:1.26-trixie")


def build() -> None:
    """From Go modules: by this machine's Go, or by the one in the images' base."""
    if all((TOOLS / name).exists() for name in ("pebble", "pebble-challtestsrv")):
        return
    TOOLS.mkdir(parents=True, exist_ok=True)
    for module in MODULES:
        if shutil.which("go"):
            subprocess.run(["go", "install", module], env={**os.environ, "GOBIN": str(TOOLS), "CGO_ENABLED": "0"}, check=True, timeout=600)
        else:
            mount = ["--volume", f"{TOOLS}:/out", "--env", "GOBIN=/out", "--env", "CGO_ENABLED=0"]
            subprocess.run(["docker", "run", "--rm", "--network", "host", *mount, go_image(), "go", "install", module], check=True, timeout=600)


def own_address(towards: str) -> str:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as stream:
        stream.connect((towards, 9))
        return str(stream.getsockname()[0])


@dataclasses.dataclass
class Pebble:
    """``ca_path`` vouches for the server itself, and ``root`` for the certificates that it issues. ``dns_api`` manages the name server."""

    directory: str
    ca_path: pathlib.Path
    root: pathlib.Path
    dns_api: str

    def settings(self) -> dict[str, t.Any]:
        return {"tls_acme_directory": self.directory, "tls_acme_terms_agreed": True, "tls_acme_ca_path": str(self.ca_path)}

    def ask(self, url: str, body: t.Any = None) -> bytes:
        trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.ca_path))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)
        with opener.open(url, json.dumps(body).encode() if body else None, timeout=5) as answer:
            return t.cast(bytes, answer.read())

    def point(self, name: str, address: str, hosts: t.Iterable[str] = ()) -> None:
        """Give a name an address: for Pebble by its name server, and for these hosts of the lab by their /etc/hosts."""
        self.ask(f"{self.dns_api}/add-a", {"host": f"{name}.", "addresses": [address]})
        for host in hosts:
            lab_hosts.docker("exec", f"{support.LAB}-{host}", "sh", "-c", 'echo "$0 $1" >> /etc/hosts', address, name)


@contextlib.contextmanager
def pebble(towards: str, lifetime: int = 90 * 86400, log: str = "pebble") -> t.Iterator[Pebble]:
    """``towards`` is the address of a lab host, and ``lifetime`` that of the certificates in seconds. No name has an address until `point` gives it one."""
    build()
    address = own_address(towards)
    listen, dns_api, management = (f"{address}:{port}" for port in free_ports(3, address))
    dns = f"127.0.0.1:{free_ports(1)[0]}"
    support.OUTPUT.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as name, open(support.OUTPUT / f"{log}.log", "wb") as output:
        folder = pathlib.Path(name)
        request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=pebble"]
        subprocess.run([*request, "-addext", f"subjectAltName=IP:{address}", "-keyout", "key", "-out", "crt"], cwd=folder, check=True, capture_output=True)
        settings = {"listenAddress": listen, "managementListenAddress": management, "certificate": "crt", "privateKey": "key", "httpPort": 80, "tlsPort": 443}
        profiles = {"default": {"description": "tests", "validityPeriod": lifetime}}
        (folder / "pebble.json").write_text(json.dumps({"pebble": {**settings, "profiles": profiles}}))
        unused = [f"-{option}=" for option in ("defaultIPv4", "defaultIPv6", "http01", "https01", "tlsalpn01", "doh")]
        commands = (
            [TOOLS / "pebble-challtestsrv", "-dnsserver", dns, "-management", dns_api, *unused],
            [TOOLS / "pebble", "-config", "pebble.json", "-dnsserver", dns],
        )
        environment = {**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_AUTHZREUSE": "0", "PEBBLE_WFE_NONCEREJECT": "0"}
        started = [subprocess.Popen(command, cwd=folder, stdout=output, stderr=output, env=environment) for command in commands]
        try:
            server = Pebble(f"https://{listen}/dir", folder / "crt", folder / "root.pem", f"http://{dns_api}")
            support.wait_for("pebble", lambda: server.root.write_bytes(server.ask(f"https://{management}/roots/0")) > 0, 60)
            yield server
        finally:
            for process in started:
                process.terminate()
                process.wait(10)
