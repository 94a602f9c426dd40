# SPDX-License-Identifier: GPL-3.0-or-later
"""How each kind of server is asked for its metrics. Logins come from the files of the member's own release, so none leaves the host."""

from __future__ import annotations

import base64
import dataclasses
import hmac
import json
import pathlib
import re
import ssl
import time
import typing as t

from ...plugins.module_utils._base import web
from ...plugins.module_utils._base.files import Json
from . import metrics, readings
from .engine import PROJECT, SERVICE, TIER, Engine, label
from .exporters import Exporter
from .metrics import Sample
from .readings import Samples

MINIO = {
    "cluster": r"minio_cluster_(capacity|drive|nodes|usage_(total|object_total)).*",
    "node": r"minio_s3_(requests_(total|.*errors_total|inflight_total)|traffic_.*)",
}


@dataclasses.dataclass
class Server:
    """`root` is the tier's directory. `client` is a connection or an exporter that a driver keeps until a reading fails."""

    tier: str
    driver: str
    root: pathlib.Path
    address: str
    port: int
    engine: Engine
    service: str = ""
    keep: str = ".*"
    replicas: int = 1
    client: t.Any = None

    def text(self, path: str) -> str:
        return (self.root / path).read_text(encoding="utf-8").removesuffix("\n")

    def tls(self, path: str) -> ssl.SSLContext:
        return ssl.create_default_context(cafile=self.root / path)

    def close(self) -> None:
        client, self.client = self.client, None
        if client is not None:
            client.close()


def mongodb_login(server: Server) -> t.Any:
    """As the members log in to each other, which also works before the set has users. While the key is changed, the file has several."""
    import pymongo

    for line in server.text("current/secrets/keyfile").splitlines():
        server.client = pymongo.MongoClient(
            server.address, server.port, directConnection=True, tls=True, tlsCAFile=str(server.root / "live/tls/ca.crt"), appname="platform-watch",
            username="__system", password=line.removeprefix("- ").strip(), authSource="local", authMechanism="SCRAM-SHA-256", timeoutMS=5000,
        )  # fmt: skip
        try:
            server.client.admin.command("ping")
            return server.client
        except pymongo.errors.OperationFailure:
            server.close()
    raise web.Refused("MongoDB accepts no key of its key file")


def mongodb(server: Server) -> Samples:
    admin = (mongodb_login(server) if server.client is None else server.client).admin
    yield from readings.mongodb_server(admin.command("serverStatus", metrics=0, locks=0))
    yield from readings.mongodb_replication(admin.command("replSetGetStatus"), admin.command("replSetGetConfig")["config"])


def redis_exporter(server: Server) -> Exporter:
    """It asks its clients for a certificate: its path /scrape reads keys, and sends the password to any address."""
    certificate, key = "live/tls/tls.crt", "live/tls/private/tls.key"
    tls = web.unverified()
    tls.load_cert_chain(server.root / certificate, server.root / key)
    files = {
        "--tls-ca-cert-file": server.text("live/tls/ca.crt"),
        # Only the member's own certificate is accepted.
        "--tls-server-ca-cert-file": server.text(certificate),
        "--tls-server-cert-file": server.text(certificate),
        "--tls-server-key-file": server.text(key),
    }
    login = {"REDIS_USER": "admin", "REDIS_PASSWORD": server.text("current/secrets/admin_password")}
    return Exporter("redis", [f"--redis.addr=rediss://{server.address}:{server.port}"], files, login, tls)


def redis(server: Server) -> Samples:
    if server.client and server.text("live/tls/tls.crt") not in server.client.files.values():
        server.close()
    server.client = server.client or redis_exporter(server)
    yield from readings.redis(server.client.samples())


def neo4j(server: Server) -> Samples:
    password = re.sub(r"\\(.)", r"\1", server.text("live/private/initial_password").strip()[1:-1])
    headers = {**web.basic("neo4j", password), "Content-Type": "application/json", "Access-Mode": "READ"}
    body = json.dumps({"statements": [{"statement": statement} for statement in readings.NEO4J.values()]}).encode()
    yield from readings.neo4j(json.loads(web.fetch(server.address, server.port, "/db/neo4j/tx/commit", server.tls("live/tls/trusted/ca.crt"), headers, body)))


def minio_token(user: str, password: str, now: float) -> str:
    """What `mc admin prometheus generate` makes, for five minutes."""

    def encoded(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    signed = ".".join(
        encoded(json.dumps(part).encode()) for part in ({"alg": "HS512", "typ": "JWT"}, {"exp": int(now) + 300, "sub": user, "iss": "prometheus"})
    )
    return f"{signed}.{encoded(hmac.digest(password.encode(), signed.encode(), 'sha512'))}"


def minio(server: Server) -> Samples:
    values = dict(line.partition("=")[::2] for line in server.text("current/secrets/minio.env").splitlines())
    headers = {"Authorization": f"Bearer {minio_token(values['MINIO_ROOT_USER'], values['MINIO_ROOT_PASSWORD'], time.time())}"}
    for part, keep in MINIO.items():
        yield from metrics.parse(web.fetch(server.address, server.port, f"/minio/v2/metrics/{part}", server.tls("live/certs/CAs/ca.crt"), headers), keep)


def nginx(server: Server) -> Samples:
    server.client = server.client or Exporter("nginx", [f"--nginx.scrape-uri=http://127.0.0.1:{server.port}/status"])
    yield from server.client.samples()


def relayed(server: Server, container: Json, labels: dict[str, str]) -> list[Sample]:
    """A label that would hide whose series it is gets the prefix exported_, as in Prometheus."""
    networks = container["NetworkSettings"]["Networks"].values()
    address = next((network["IPAddress"] for network in networks), "") or "127.0.0.1"
    found = []
    for sample in metrics.parse(web.fetch(address, server.port, "/metrics"), server.keep):
        own = {f"exported_{key}" if key in ("tier", *labels) else key: text for key, text in sample.labels.items()}
        found.append(sample._replace(labels={**own, **labels}))
    return found


def relay(server: Server) -> Samples:
    """A container that starts or stops costs only its own metrics. The reading fails if none answers."""
    if not server.service:
        yield from metrics.parse(web.fetch("127.0.0.1", server.port, "/metrics"), server.keep)
        return
    # The standby of a singleton serves nothing.
    if (server.root / "current/config/singleton.sh").exists() and not (server.root / "singleton/active").exists():
        return
    services = [server.service, *(f"{server.service}{number}" for number in range(2, server.replicas + 1))]
    errors, has_answer = [], False
    for each in server.engine.members():
        service = label(each, SERVICE)
        if label(each, TIER) != server.tier or service not in services or each["State"]["Status"] != "running":
            continue
        replica = {"replica": str(services.index(service) + 1)} if server.replicas > 1 else {}
        try:
            yield from relayed(server, each, {"project": label(each, PROJECT), **replica})
            has_answer = True
        except web.FAILURES as error:
            errors.append(error)
    if errors and not has_answer:
        raise errors[0]


DRIVERS: dict[str, t.Callable[[Server], Samples]] = {"minio": minio, "mongodb": mongodb, "neo4j": neo4j, "nginx": nginx, "redis": redis, "relay": relay}
