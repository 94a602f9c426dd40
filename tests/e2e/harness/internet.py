# SPDX-License-Identifier: GPL-3.0-or-later
"""Stand-ins for what rented servers find outside: DNS, Docker Hub, Let's Encrypt and the provider's load balancer.

They have the real names, so an inventory needs no setting for them. All other names are resolved as on this machine.
"""

from __future__ import annotations

import json
import pathlib
import shutil
import ssl
import subprocess
import tempfile
import typing as t
import urllib.request

from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import DEFAULT_SOURCES
from harness import acme_server, lab_hosts, lab_images, support
from harness.lab_hosts import docker

SERVERS, BALANCER = "198.18.0.218", "198.18.0.219"
NAMES = {SERVERS: "internet", BALANCER: "balancer"}
FOLDER = support.REPO / ".lab" / "internet"
HUB, ACME = "registry-1.docker.io", "acme-v02.api.letsencrypt.org"
# The bases that the Dockerfiles of inventories/prod name.
BASES = ("debian:trixie-slim", "golang:1.26-trixie", "python:3.13-slim-trixie", "node:24-trixie-slim")
PLAIN_REGISTRY = f"{SERVERS}:5000"

START = """
docker-registry serve /lab/registry.yml &
PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 /lab/pebble -config /lab/pebble.json -dnsserver {address}:53 &
haproxy -db -f /lab/haproxy.cfg &
exec dnsmasq --no-daemon --conf-file=/lab/dnsmasq.conf
"""
DNSMASQ = """
listen-address={address}
bind-interfaces
no-hosts
addn-hosts=/lab/records
local=/test/docker.io/docker.com/letsencrypt.org/
address=/docker.io/docker.com/letsencrypt.org/{address}
"""
TIMEOUTS = "global\n  maxconn 2000\ndefaults\n  timeout connect 5s\n  timeout client 10m\n  timeout server 10m\n"
FRONT = f"""{TIMEOUTS}  mode http
frontend names
  bind :443 ssl crt /lab/server.pem
  http-request set-header X-Forwarded-Proto https
  use_backend pebble if {{ hdr_beg(host) {ACME} }}
  default_backend registry
backend registry
  server registry 127.0.0.1:5000
backend pebble
  http-request replace-path ^/directory$ /dir
  server pebble 127.0.0.1:14000 ssl verify none
"""
PEBBLE = {
    "listenAddress": "127.0.0.1:14000",
    "managementListenAddress": "0.0.0.0:15000",
    "certificate": "/lab/server.pem",
    "privateKey": "/lab/server.pem",
    "httpPort": 80,
    "tlsPort": 443,
    "profiles": {"default": {"description": "as Let's Encrypt", "validityPeriod": 90 * 86400}},
}
REGISTRY = {"version": 0.1, "storage": {"filesystem": {"rootdirectory": "/srv"}}, "http": {"addr": ":5000"}}


def openssl(*words: str) -> None:
    key = "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "7"
    subprocess.run(["openssl", "req", "-x509", *key, *words], cwd=FOLDER, check=True, capture_output=True)


def make_certificates() -> None:
    """Writes ca.crt, and server.pem for the names of Docker Hub and Let's Encrypt."""
    openssl("-subj", "/CN=lab", "-addext", "keyUsage=critical,keyCertSign", "-keyout", "ca.key", "-out", "ca.crt")
    names = f"subjectAltName=DNS:{HUB},DNS:{ACME},IP:{SERVERS}"
    leaf = "-subj", "/CN=internet", "-addext", names, "-addext", "basicConstraints=CA:FALSE"
    openssl(*leaf, "-CA", "ca.crt", "-CAkey", "ca.key", "-keyout", "server.key", "-out", "server.crt")
    (FOLDER / "server.pem").write_text((FOLDER / "server.crt").read_text() + (FOLDER / "server.key").read_text())


def run_container(address: str, *command: str) -> None:
    """It has the labels of a lab host, so that `make clean` removes it."""
    options = ["--detach", f"--name={support.LAB}-{NAMES[address]}", f"--network={support.LAB}", f"--ip={address}"]
    options += [f"--label=novacorrente_lab={support.LAB}", f"--label=novacorrente_lab_host={NAMES[address]}"]
    docker("run", *options, f"--volume={FOLDER}:/lab:ro", f"{support.LAB}/internet:latest", *command)


def start(records: t.Mapping[str, list[str]]) -> None:
    """Starts DNS with the A ``records`` of the site, an empty Docker Hub and Let's Encrypt."""
    remove()
    lab_images.build("internet")
    acme_server.build()
    files = {"haproxy.cfg": FRONT, "dnsmasq.conf": DNSMASQ.format(address=SERVERS), "registry.yml": REGISTRY}
    write_files(FOLDER, {**files, "pebble.json": json.dumps({"pebble": PEBBLE}), "records": hosts_file(records)})
    shutil.copy(acme_server.TOOLS / "pebble", FOLDER)
    make_certificates()
    run_container(SERVERS, "sh", "-c", START.format(address=SERVERS))
    support.wait_for("Pebble", lambda: "CERTIFICATE" in issuing_root(), 60)


def hosts_file(records: t.Mapping[str, list[str]]) -> str:
    return "".join(f"{address} {name}\n" for name, addresses in records.items() for address in addresses)


def point(records: t.Mapping[str, list[str]]) -> None:
    """Replaces the A records of the site."""
    (FOLDER / "records").write_text(hosts_file(records))
    docker("kill", "--signal=HUP", f"{support.LAB}-{NAMES[SERVERS]}")


def issuing_root() -> str:
    """The root of the certificates that Pebble issues, which browsers would trust."""
    trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=FOLDER / "ca.crt"))
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), trust)
    with opener.open(f"https://{SERVERS}:15000/roots/0", timeout=5) as answer:
        return str(answer.read().decode())


def fill_docker_hub() -> None:
    """Publishes the lab's stand-in of each image that inventories/prod pulls, under the official name."""
    pulled = {name: source.removeprefix("docker.io/") for name, source in DEFAULT_SOURCES.items() if "/" in source}
    lab_images.build(*BASES)
    for name, source in lab_images.sources(*pulled).items():
        push(source, pulled[name])
    with tempfile.TemporaryDirectory() as folder:
        archive = pathlib.Path(folder, "image.tar")
        for base in BASES:
            docker("save", f"--output={archive}", f"{support.LAB}/{base}")
            push(f"docker-archive:{archive}", f"library/{base}")


def push(source: str, name: str) -> None:
    words = ["skopeo", "copy", "--quiet", "--dest-tls-verify=false", source, f"docker://{PLAIN_REGISTRY}/{name}"]
    subprocess.run(words, check=True, timeout=600, env=support.environment(no_proxy="*"))


def start_load_balancer(edges: t.Iterable[str], ports: t.Mapping[int, int], health: str) -> None:
    """Forwards TCP ``ports`` with the PROXY protocol. ``health`` is the port and the path of the check: 8480/ready."""
    port, slash, path = health.partition("/")
    lines = [f"{TIMEOUTS}  mode tcp", "  retries 0"]
    for public, target in ports.items():
        lines += [f"listen port{public}", f"  bind :{public}", f"  option httpchk GET {slash}{path}"]
        for address in edges:
            lines.append(f"  server {address} {address}:{target} send-proxy check port {port} inter 5s fall 3 rise 2")
    write_files(FOLDER, {"balancer.cfg": "\n".join([*lines, ""])})
    run_container(BALANCER, "haproxy", "-db", "-f", "/lab/balancer.cfg")


def connect(container: str) -> None:
    """Makes a machine ask this DNS and trust these servers. Docker keeps the edited resolv.conf at a restart."""
    docker("cp", str(FOLDER / "ca.crt"), f"{container}:/usr/local/share/ca-certificates/lab-internet.crt")
    script = "chmod 644 /usr/local/share/ca-certificates/lab-internet.crt && update-ca-certificates"
    docker("exec", container, "sh", "-c", f"{script} && echo nameserver {SERVERS} > /etc/resolv.conf")


def remove() -> None:
    lab_hosts.remove(NAMES.values())
    shutil.rmtree(FOLDER, ignore_errors=True)
