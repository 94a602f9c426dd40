# SPDX-License-Identifier: GPL-3.0-or-later
"""Single servers from the lab's images on loopback, with TLS and with the roles' users for backups and restores."""

from __future__ import annotations

import abc
import dataclasses
import io
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import threading
import time
import typing as t

import minio
import pymongo
import pytest
import redis
import urllib3
import yaml
from authority import Authority
from minio.credentials.providers import StaticProvider
from ports import free_ports
from program_names import COLLECTIONS, module_in

from ansible_collections.novacorrente.platform.programs.backup_base.containers import docker, wait
from ansible_collections.novacorrente.platform.programs.neo4j.agent import replace
from ansible_collections.novacorrente.platform.programs.neo4j.agent.member import Member

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
HOST = "127.0.0.1"
PASSWORD, BACKUP_PASSWORD = "the-password", "the-backup-password"
NEO4J_SETTINGS = """\
server.default_listen_address=127.0.0.1
server.directories.data=/member/data
server.directories.logs=/tmp
server.directories.run=/tmp
server.bolt.enabled=false
server.http.enabled=false
server.https.enabled=true
server.https.listen_address=:{port}
dbms.ssl.policy.https.enabled=true
dbms.ssl.policy.https.base_directory=/member/live/tls
dbms.ssl.policy.https.private_key=/member/live/private/private.key
dbms.ssl.policy.https.client_auth=NONE
server.memory.heap.max_size=256m
server.memory.pagecache.size=4m
db.checkpoint.interval.time=2s
db.tx_log.preallocate=false
db.tx_log.rotation.size=1m
db.tx_log.rotation.retention_policy=keep_none
dbms.usage_report.enabled=false
server.jvm.additional=-XX:+UseSerialGC
server.jvm.additional=-XX:TieredStopAtLevel=1
"""


def of_role(file: str, variable: str) -> t.Any:
    return yaml.safe_load((REPOSITORY / "roles" / file).read_text())[variable]


def succeeds(work: t.Callable[[], object]) -> bool:
    try:
        work()
    except Exception:  # each client has its own errors for a server that is still starting
        return False
    return True


class Server(abc.ABC):
    """`config` is what the backup host knows, and `login` what a restore is given."""

    tier: str
    disk = ""  # the size of a disk of its own
    config: dict[str, t.Any]
    login: t.Mapping[str, str] = {"username": "admin", "password": PASSWORD}

    def __init__(self, folder: pathlib.Path) -> None:
        self.image = os.environ.get(f"{self.tier.upper()}_IMAGE", f"novacorrente-lab/{self.tier}")
        if not succeeds(lambda: docker("image", "inspect", self.image)):
            pytest.skip(f"needs Docker and the image {self.image}")
        self.folder, self.root, self.authority = folder, folder / "member", Authority(folder)
        self.ca_file = str(self.authority.file)
        self.containers: list[str] = []

    def certify(self, address: str, certificate: pathlib.Path, key: pathlib.Path) -> None:
        leaf = self.authority.leaf(address)
        for source, target in ((leaf.certificate, certificate), (leaf.key, key)):
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(source, target)

    def launch(self, program: str, *arguments: str) -> None:
        options = ["--init", "--network=host", f"--user={os.getuid()}", "--stop-timeout=120"]
        options += [f"--volume={self.root}:/member", f"--entrypoint={program}"]
        options += [f"--tmpfs=/member/data:size={self.disk},mode=1777"] if self.disk else []
        self.containers.append(docker("run", "--detach", *options, self.image, *arguments).strip())

    def fill_disk(self, leave: int) -> None:
        assert self.disk
        free = int(docker("exec", self.containers[0], "df", "-B1", "--output=avail", "/member/data").split()[1])
        docker("exec", self.containers[0], "fallocate", f"--length={free - leave}", "/member/data/.ballast")
        time.sleep(11)  # MinIO caches the free space

    def remove(self) -> None:
        while self.containers:
            docker("rm", "--force", "--volumes", self.containers.pop())
        shutil.rmtree(self.root, ignore_errors=True)

    def recreate(self) -> None:
        """An empty server, as site.yml leaves it."""
        self.remove()
        (self.root / "data").mkdir(parents=True)
        shutil.copy(self.ca_file, self.root)
        self.start(*free_ports(2))

    @abc.abstractmethod
    def start(self, port: int, second_port: int) -> None: ...

    @abc.abstractmethod
    def write(self, name: str, value: str = "") -> None:
        """Each name is a part of its own: a collection, a key, an object or a node."""

    @abc.abstractmethod
    def read(self) -> dict[str, str]: ...


class MongoDB(Server):
    """Its oplog rolls over after a few megabytes."""

    tier = "mongodb"
    client: pymongo.MongoClient[t.Any]

    def start(self, port: int, _second_port: int) -> None:
        self.authority.issue(self.root / "server.pem")
        (self.root / "key").write_text("membersecret")
        (self.root / "key").chmod(0o600)
        options = [f"--port={port}", "--dbpath=/member/data", "--replSet=platform", "--keyFile=/member/key"]
        options += ["--tlsMode=requireTLS", "--tlsCertificateKeyFile=/member/server.pem", "--tlsCAFile=/member/ca.crt"]
        options += ["--tlsAllowConnectionsWithoutCertificates", "--noscripting", "--wiredTigerCacheSizeGB=0.25"]
        self.launch("mongod", *options, "--oplogSize=64", "--syncdelay=2", "--setParameter=enableTestCommands=1")
        address = f"{HOST}:{port}"
        place: dict[str, t.Any] = {"host": address, "directConnection": True, "tls": True, "tlsCAFile": self.ca_file}
        first: pymongo.MongoClient[t.Any]
        with pymongo.MongoClient(**place, username="__system", password="membersecret", authSource="local") as first:
            first.admin.command("replSetInitiate", {"_id": "platform", "members": [{"_id": 0, "host": address}]})
            wait("MongoDB is primary", lambda: first.admin.command("hello")["isWritablePrimary"])
            users = {user["name"]: user for user in of_role("mongodb/defaults/main.yml", "mongodb_users")}
            for name, password in (("admin", PASSWORD), ("backup", BACKUP_PASSWORD)):
                roles = [{"db": "admin", **role} for role in users[name]["roles"]]
                first.admin.command("createUser", name, pwd=password, roles=roles)
        self.client = pymongo.MongoClient(**place, username="admin", password=PASSWORD)
        self.config = {"image": self.image, "members": [address], "replica_set": "platform", "database": "shop"}
        self.config.update(username="backup", password=BACKUP_PASSWORD, base_hours=24, max_lag=60)

    def write(self, name: str, value: str = "") -> None:
        self.client.shop[name].replace_one({"_id": 1}, {"value": value}, upsert=True)

    def read(self) -> dict[str, str]:
        shop = self.client.shop
        return {name: (shop[name].find_one() or {}).get("value", "") for name in shop.list_collection_names()}


class Redis(Server):
    tier = "redis"

    def start(self, port: int, second_port: int) -> None:
        self.certify(HOST, self.root / "tls.crt", self.root / "tls.key")
        common = [f"bind {HOST}", "port 0", "dir /member/data", "tls-auth-clients no", "tls-replication yes"]
        common += ["tls-cert-file /member/tls.crt", "tls-key-file /member/tls.key", "tls-ca-cert-file /member/ca.crt"]
        common += ["user default off", f"user admin on >{PASSWORD} ~* &* +@all"]
        rights = of_role("redis/vars/main.yml", "__redis_acl")["backup"]["queue"]
        queue = [f"tls-port {port}", "databases 1000", "maxmemory 256mb", 'save ""', "repl-diskless-sync-delay 0"]
        queue += [f"user backup on >{BACKUP_PASSWORD} {rights}"]
        sentinel = [f"tls-port {second_port}", f"user backup on >{BACKUP_PASSWORD} +@connection +sentinel"]
        sentinel += [f"sentinel monitor queue {HOST} {port} 1", "sentinel auth-user queue admin"]
        sentinel += [f"sentinel auth-pass queue {PASSWORD}"]
        (self.root / "queue.conf").write_text("\n".join(common + queue))
        (self.root / "sentinel.conf").write_text("\n".join(common + sentinel))
        self.launch("redis-server", "/member/queue.conf")
        self.launch("redis-server", "/member/sentinel.conf", "--sentinel")
        self.port, self.client = port, self.connect(port)
        wait("Redis answers", lambda: succeeds(self.client.ping) and succeeds(self.connect(second_port).ping))
        self.config = {"image": self.image, "sentinels": [f"{HOST}:{second_port}"], "master": "queue"}
        self.config.update(username="backup", password=BACKUP_PASSWORD)

    def connect(self, port: int, database: int = 0) -> t.Any:
        options: dict[str, t.Any] = {"ssl": True, "ssl_ca_certs": self.ca_file, "socket_timeout": 300, **self.login}
        return redis.Redis(HOST, port, database, **options)

    def write(self, name: str, value: str = "") -> None:
        self.connect(self.port, 3).set(name, value)

    def read(self) -> dict[str, str]:
        client = self.connect(self.port, 3)
        return {key.decode(): client.get(key).decode() for key in client.scan_iter()}


class MinIO(Server):
    """The bucket `shop` has versions, and `plain` has none."""

    tier = "minio"
    login: t.Mapping[str, str] = {"access_key": "platform-root", "secret_key": PASSWORD}

    def start(self, port: int, second_port: int) -> None:
        self.certify(HOST, self.root / "tls/public.crt", self.root / "tls/private.key")
        address, user = f"{HOST}:{port}", self.login["access_key"]
        variables = [f"MINIO_ROOT_USER={user}", f"MINIO_ROOT_PASSWORD={PASSWORD}", "MINIO_UPDATE=off"]
        options = [f"--address={address}", f"--console-address={HOST}:{second_port}", "--certs-dir=/member/tls"]
        self.launch("env", *variables, "MINIO_BROWSER=off", "minio", "server", *options, "/member/data")
        trust = urllib3.PoolManager(ca_certs=self.ca_file)
        self.client = minio.Minio(address, user, PASSWORD, http_client=trust)
        wait("MinIO answers", lambda: succeeds(self.client.list_buckets))
        for bucket in ("shop", "plain", "ledger"):
            self.client.make_bucket(bucket, object_lock=bucket == "shop")
        policies = {one["name"]: one["statements"] for one in of_role("minio/vars/main.yml", "__minio_policies")}
        admin = minio.MinioAdmin(endpoint=address, credentials=StaticProvider(user, PASSWORD), http_client=trust)
        admin.policy_add("backup", policy={"Version": "2012-10-17", "Statement": policies["backup"]})
        admin.user_add("backup", BACKUP_PASSWORD)
        admin.policy_set("backup", user="backup")
        self.config = {"image": self.image, "members": [address], "region": "us-east-1", "ledger": "ledger"}
        self.config.update(buckets=["shop", "plain"], unversioned=["ledger", "plain"])
        self.config.update(access_key="backup", secret_key=BACKUP_PASSWORD)

    def write(self, name: str, value: str = "", bucket: str = "shop") -> None:
        self.client.put_object(bucket, name, io.BytesIO(value.encode()), len(value.encode()))

    def read(self, bucket: str = "shop") -> dict[str, str]:
        names = [str(found.object_name) for found in self.client.list_objects(bucket, recursive=True)]
        return {name: self.client.get_object(bucket, name).data.decode() for name in names}


class Neo4j(Server):
    """Two threads stand in for systemd's socket unit and path unit. They run the platform-neo4j in `program`."""

    tier = "neo4j"
    program = COLLECTIONS
    ended: threading.Event | None = None

    def start(self, port: int, second_port: int) -> None:
        self.certify(HOST, self.root / "live/tls/public.crt", self.root / "live/private/private.key")
        self.certify("192.0.2.41", self.folder / "client/public.crt", self.folder / "client/private.key")
        (self.root / "live/tls/trusted").mkdir()
        shutil.copy(self.ca_file, self.root / "live/tls/trusted")
        (self.root / "neo4j.conf").write_text(NEO4J_SETTINGS.format(port=port))
        first = f"test -e /member/data/dbms || neo4j-admin dbms set-initial-password {PASSWORD}"
        self.launch("env", "NEO4J_CONF=/member", "bash", "-c", f'{first}; eval "exec $(neo4j console --dry-run)"')
        # The agent runs `docker compose --project-name=neo4j VERB`.
        (self.folder / "docker").write_text(f'#!/bin/sh\nexec {shutil.which("docker")} "$3" {self.containers[0]}\n')
        (self.folder / "docker").chmod(0o755)
        self.member = Member(str(self.root), os.getuid(), "community", HOST, ["192.0.2.41"], 30, PASSWORD, port)
        (self.folder / "member.json").write_text(json.dumps(dataclasses.asdict(self.member)))
        self.ended = threading.Event()
        threading.Thread(target=self.socket_unit, args=(self.ended, second_port), daemon=True).start()
        threading.Thread(target=self.path_unit, args=(self.ended,), daemon=True).start()
        self.config = {"image": self.image, "agents": [f"{HOST}:{second_port}"], "edition": "community", "direct": True}
        wait("Neo4j answers", lambda: succeeds(self.read), 600)

    def agent(self, command: str, stdin: socket.socket | None = None) -> None:
        words = [sys.executable, "-m", module_in(self.program, "commands.neo4j"), command, f"--settings={self.folder}/member.json"]
        words = ["env", f"PATH={self.folder}:{os.environ['PATH']}", *words]
        subprocess.run(words, cwd=self.program, stdin=stdin.fileno() if stdin else None, check=False)

    def socket_unit(self, ended: threading.Event, port: int) -> None:
        def answer(connection: socket.socket) -> None:
            with connection:
                self.agent("serve", connection)

        with socket.create_server((HOST, port)) as listener:
            listener.settimeout(0.2)
            while not ended.is_set():
                try:
                    threading.Thread(target=answer, args=(listener.accept()[0],), daemon=True).start()
                except TimeoutError:
                    continue

    def path_unit(self, ended: threading.Event) -> None:
        while not ended.wait(0.2):
            if (self.member.work / replace.ORDER).exists():
                self.agent("restore")

    def remove(self) -> None:
        if self.ended:
            self.ended.set()
        super().remove()

    def write(self, name: str, value: str = "") -> None:
        self.member.query(f"MERGE (n:Part {{name: '{name}'}}) SET n.value = '{value}'", timeout=120)

    def read(self) -> dict[str, str]:
        return dict(self.member.query("MATCH (n:Part) RETURN n.name, n.value", timeout=120).rows)
