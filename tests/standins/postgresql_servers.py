# SPDX-License-Identifier: GPL-3.0-or-later
"""A real PostgreSQL cluster on loopback: the role's own tasks stage, start and configure members whose host is this machine.

POSTGRESQL_TEST_IMAGE names an image of images/postgresql. It also takes root, a Docker engine, docker-compose (v2), restic and psycopg2.
POSTGRESQL_TEST_PREFIX begins the containers' names, and POSTGRESQL_TEST_CGROUP is their parent cgroup. POSTGRESQL_TEST_NETWORK begins their addresses.
"""

from __future__ import annotations

import contextlib
import importlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import threading
import time
import types
import typing as t

import yaml
from authority import Authority
from plays import HERE, REPOSITORY, start_playbook, write_files
from ports import WORKER
from s3_server import wait_for_port
from templates import evaluate

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import contract
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import gate as postgresql
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import Cluster
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.tiers.postgresql import HOOKS

IMAGE = os.environ.get("POSTGRESQL_TEST_IMAGE", "")
PREFIX = os.environ.get("POSTGRESQL_TEST_PREFIX", "postgresql-test") + str(WORKER)
CGROUP = os.environ.get("POSTGRESQL_TEST_CGROUP", "")
NETWORK = os.environ.get("POSTGRESQL_TEST_NETWORK", f"127.{WORKER}.31")
CONFINED = [f"--cgroup-parent={CGROUP}"] if CGROUP else []
ROLE = REPOSITORY / "roles" / "postgresql"
ROLE_PORTS: dict[str, int] = yaml.safe_load((ROLE / "vars" / "main.yml").read_text(encoding="utf-8"))["__postgresql_ports"]
PORTS = {name: 31000 + number for number, name in enumerate(ROLE_PORTS)}
MEMBERS = {f"pg{number}": f"{NETWORK}.{number}" for number in (1, 2, 3)}
# The application's proxy by its way of pooling.
PROXIES = {"session": f"{NETWORK}.11", "transaction": f"{NETWORK}.12"}
PROXY_PORT = 31100
OFFER = complete(yaml.safe_load((ROLE / "meta" / "tier.yml").read_text(encoding="utf-8")))["offers"]
SECRETS = {
    "postgresql_admin_password": "admin:'\"\\é$password",
    "postgresql_member_password": "member:'\"\\é$password",
    "backup_postgresql_password": "backup:'\"\\é$password",
    "platform_ca_passphrase": "the passphrase of the CA",
}
# Members share one engine, so each gets a Compose project of its own. The image is there already.
DOCKER = """#!/bin/sh
case "$1 $2" in
"compose --project-name") directory=$5 file=$7; shift 7
  exec docker-compose --project-name {project} --project-directory "$directory" --file "$file" --file {override} "$@" ;;
"ps "*) exec {docker} "$@" --filter label=com.docker.compose.project={project} ;;
"image inspect") echo '[["{image}"], []]'; exit 0 ;;
"image rm") exit 0 ;;
esac
exec {docker} "$@"
"""
SERVICES = ("etcd", "server", "transaction", "session", "router", "exporter")


def docker(*words: str, check: bool = True) -> str:
    done = subprocess.run(["docker", *words], capture_output=True, text=True, check=False)
    assert not (check and done.returncode), done.stderr
    return done.stdout + done.stderr


def wait_for(what: str, question: t.Callable[[], t.Any], timeout: float = 300) -> t.Any:
    end = time.monotonic() + timeout
    while not (answer := question()):
        assert time.monotonic() < end, f"waited in vain until {what}"
        time.sleep(1)
    return answer


# With this member, a hook of the engine returns its call as a task.
MEMBER_OF_A_PLAY: t.Any = types.SimpleNamespace(
    host="{{ inventory_hostname }}",
    root="{{ platform_root }}",
    context=types.SimpleNamespace(variables={"rollout_policy": "strict"}),
    value=lambda name: {"shared": f"{{{{ {name}.shared }}}}"} if name.endswith("_config") else f"{{{{ {name} }}}}",
    call=lambda module, arguments: {f"novacorrente.platform.{module}": arguments},
    make=lambda task: task,
)


def hook(name: str, **more: t.Any) -> dict[str, t.Any]:
    role = {"name": "novacorrente.platform.postgresql", "rolespec_validate": False}
    if name in ("drain", "undrain", "settle_new"):
        variables = {"ansible.builtin.import_role": {**role, "tasks_from": "gate"}, "when": False}
        return {"block": [variables, HOOKS[name](MEMBER_OF_A_PLAY)], **more}
    return {"ansible.builtin.include_role": {**role, "tasks_from": name}, **more}


def gate(phase: str, **question: t.Any) -> dict[str, t.Any]:
    asked = {"phase": phase, "target": "" if phase == "final" else "{{ inventory_hostname }}", "min_healthy_time": 0, "successes": 2, **question}
    return {"block": [hook("gate")], "module_defaults": {"group/novacorrente.platform.gates": asked}, "vars": {"platform_gate_hand_over": True}}


SWITCH = {"novacorrente.platform.release": {"state": "active", "tier": "postgresql", "root": "{{ platform_root }}", "wait_timeout": 600}}
TURN = [gate("before"), hook("drain"), SWITCH, gate("after"), hook("undrain")]


class Platform:
    """Three hosts, each a directory. `login` ends the names of the applications' users, see platform_logins."""

    login = ""

    def __init__(self, home: pathlib.Path) -> None:
        self.home, self.members = home, dict(MEMBERS)
        self.authority = Authority(home)
        # More keys of Compose for the container `server`.
        self.more: dict[str, t.Any] = {}
        uses = {mode: {"postgresql": {"database": "shop", "pooling": mode, "extensions": ["pg_trgm", "vector"]}} for mode in PROXIES}
        self.variables: dict[str, t.Any] = {
            **HERE,
            **SECRETS,
            "tier": "postgresql",
            "platform_images": {"postgresql": IMAGE, "haproxy": IMAGE},
            "platform_apps": {mode: {"image": f"example.org/app@sha256:{'0' * 64}", "hosts": "backup", "uses": uses[mode]} for mode in PROXIES},
            "platform_ca_certificate": self.authority.file.read_text(encoding="utf-8"),
            "platform_secure_logging": False,
            "postgresql_memory_limit": "512m",
            "postgresql_wal_keep_limit": "256m",
            # A test machine may stall.
            "postgresql_leader_ttl": int(os.environ.get("POSTGRESQL_TEST_TTL", "30")),
            "postgresql_pause_timeout": 10,
        }
        self.leaves: dict[str, dict[str, str]] = {}
        self.issue()

    def issue(self) -> None:
        for name, address in MEMBERS.items():
            leaf = self.authority.leaf(name, address, "127.0.0.1")
            self.leaves[name] = {"platform_leaf_certificate": leaf.certificate.read_text(encoding="utf-8"), "platform_leaf_key": leaf.key.read_text("utf-8")}

    def play(self, *plays: tuple[str, list[t.Any]], check: bool = False, succeeds: bool = True) -> str:
        """Each play is a pattern of hosts and their tasks."""
        hosts = {name: {"ansible_host": at, "platform_root": str(self.home / name), **self.leaves[name]} for name, at in self.members.items()}
        groups = {"postgresql": {"hosts": hosts}, "backup": {"hosts": {"keeper": {"ansible_host": f"{NETWORK}.9"}}}}
        # Engines before version 25 do not know start_interval.
        service = f"{{cgroup_parent: {json.dumps(CGROUP)}, healthcheck: {{start_interval: !reset null, interval: 10s}}}}"
        own = dict.fromkeys(SERVICES, service)
        more = "".join(f", {key}: {json.dumps(value)}" for key, value in self.more.items())
        own["server"] = f"{service[:-1]}{more}}}"
        files: dict[str, t.Any] = {"override.yml": "services:\n" + "".join(f"  {name}: {own[name]}\n" for name in own)}
        for name in MEMBERS:
            files[f"{name}/bin/docker"] = DOCKER.format(
                project=f"{PREFIX}-{name}", override=self.home / "override.yml", docker=shutil.which("docker"), image=IMAGE
            )
        environment = {"PATH": "{{ platform_root }}/bin:" + os.environ["PATH"]}
        files["play.json"] = [{"hosts": on, "gather_facts": False, "any_errors_fatal": True, "environment": environment, "tasks": tasks} for on, tasks in plays]
        write_files(self.home, {**files, "hosts.json": {"all": {"vars": self.variables, "children": groups}}})
        options = ["-v", "-e", json.dumps({"__postgresql_ports": PORTS}), *(["--check"] if check else [])]
        with start_playbook(self.home, self.home / "play.json", *options) as process:
            shown, _nothing = process.communicate()
        with (self.home / "plays.log").open("a", encoding="utf-8") as log:
            log.write(shown)
        assert (process.returncode == 0) == succeeds, shown[-6000:]
        return shown

    def converge(self) -> str:
        return self.play(("postgresql", [hook("main"), SWITCH]), ("postgresql[0]", [hook("settle"), gate("final")]))

    def roll(self) -> str:
        """The steps of a rollout, the primary last."""
        order = sorted(self.members, key=self.primary().__eq__)
        first = [("postgresql", [hook("main")]), (order[0], [hook("settle_new")])]
        return self.play(*first, *((name, TURN) for name in order), ("postgresql[0]", [hook("settle"), gate("final")]))

    def option(self, name: str = "pg1") -> dict[str, t.Any]:
        """The modules' option `cluster`."""
        root = self.home / name / "postgresql"
        return {
            "members": [{"name": member, "address": f"{address}:{PORTS['server']}"} for member, address in self.members.items()],
            "ports": PORTS,
            "login": json.loads((root / "current/secrets/login.json").read_text(encoding="utf-8")),
            "login_file": None,
            "tls_directory": str(root / "live/tls"),
        }

    def cluster(self) -> Cluster:
        return Cluster(self.option())

    def findings(self, phase: str = "final", target: str = "") -> set[str]:
        found = postgresql.evaluate(fetch.fetch(self.cluster()), contract.Question(phase, target), hand_over=True)
        return {reason.key() for reason in found.reasons}

    def wait_until_healthy(self) -> None:
        wait_for("the gate has no findings", lambda: not self.findings())

    def primary(self, timeout: float = 300) -> str:
        found = wait_for("there is a primary", lambda: postgresql.primary_of(fetch.fetch(self.cluster())), timeout)
        return str(found.name)

    def sql(self, statement: str, database: str = "shop") -> list[tuple[t.Any, ...]]:
        with self.cluster().server(self.primary(), database, 300) as session:
            return [tuple(row.values()) for row in session.rows(statement)]

    def containers(self, member: str, *names: str) -> list[str]:
        return [f"{PREFIX}-{member}-{name}-1" for name in names or SERVICES]

    def wipe(self, member: str, *folders: str) -> None:
        for path in [path for folder in folders for path in (self.home / member / "postgresql/data" / folder).iterdir()]:
            shutil.rmtree(path)

    def lose_all(self) -> None:
        docker("rm", "--force", "--volumes", *(name for member in MEMBERS for name in self.containers(member)))
        for member in MEMBERS:
            self.wipe(member, "etcd", "server")

    def fields(self, mode: str) -> dict[str, t.Any]:
        uses = self.variables["platform_apps"][mode]["uses"]["postgresql"]
        return services.fields_of(mode, uses, OFFER, {"addresses": MEMBERS}, SECRETS["platform_ca_passphrase"], self.login)

    def start_proxies(self) -> None:
        """What the role app puts beside an application, on this test's addresses and ports."""
        templates = REPOSITORY / "roles/app/templates/release/config/proxy"
        for mode, address in PROXIES.items():
            settings = {"kind": "worker", "kubernetes": None, "proxied": [services.way_through(OFFER, self.fields(mode))]}
            text = evaluate("app", (templates / "proxy.cfg.j2").read_text(encoding="utf-8"), __app_settings=settings)
            text = (
                text.replace("bind :5432", f"bind {address}:{PROXY_PORT}")
                .replace("127.0.0.1:840", f"{address}:3110")
                .replace("port 8009", f"port {PORTS['router']}")
            )
            text = re.sub(rf":{ROLE_PORTS[mode]}\b", f":{PORTS[mode]}", text)
            scripts = {f"{mode}/{file.name}": file.read_text(encoding="utf-8") for file in templates.glob("*.lua")}
            write_files(self.home, {f"{mode}/proxy.cfg": text, **scripts})
            mounts = [f"--volume={self.home / mode}:/etc/platform:ro", f"--volume={self.authority.file}:/.platform/ca.crt:ro"]
            options = ["--detach", f"--name={PREFIX}-proxy-{mode}", "--network=host", *CONFINED, *mounts]
            docker("run", *options, IMAGE, "/usr/sbin/haproxy", "-db", "-f", "/etc/platform/proxy.cfg")
            wait_for_port(address, PROXY_PORT)

    def url(self, mode: str) -> str:
        """${postgresql.url}, with the address that its name has in the application's container."""
        return str(services.fill(OFFER["values"]["url"], self.fields(mode))).replace("@postgresql:5432", f"@{PROXIES[mode]}:{PROXY_PORT}")

    def remove(self) -> None:
        names = [name for name in docker("ps", "--all", "--format={{.Names}}").split() if name.startswith((f"{PREFIX}-", f"{PREFIX}."))]
        if names:
            docker("rm", "--force", "--volumes", *names)


def connect(url: str) -> t.Any:
    return importlib.import_module("psycopg2").connect(url, connect_timeout=120)


class Writer(threading.Thread):
    """Writes numbers in transactions of two statements, over one connection or with a new one for each."""

    def __init__(self, url: str, name: str, keeps: bool) -> None:
        super().__init__(name=name)
        self.url, self.keeps, self.stopped = url, keeps, threading.Event()
        self.acknowledged: list[int] = []
        self.errors: list[str] = []
        self.longest_gap = 0.0

    def run(self) -> None:
        connection, last = None, time.monotonic()
        for number in range(100_000):
            if self.stopped.wait(0.1):
                break
            try:
                connection = connection or connect(self.url)
                with connection, connection.cursor() as cursor:
                    cursor.execute("INSERT INTO writes VALUES (%s, %s)", (self.name, number))
                    cursor.execute("SELECT pg_sleep(0.01)")
                self.acknowledged.append(number)
                self.longest_gap, last = max(self.longest_gap, time.monotonic() - last), time.monotonic()
            except importlib.import_module("psycopg2").Error as exc:
                self.errors.append(str(exc))
            if connection and (connection.closed or not self.keeps):
                connection.close()
                connection = None
        if connection:
            connection.close()

    def goes_on(self) -> None:
        count = len(self.acknowledged)
        wait_for(f"{self.name} writes", lambda: len(self.acknowledged) > count + 2)


@contextlib.contextmanager
def writing(platform: Platform, label: str) -> t.Iterator[dict[str, Writer]]:
    """Three kinds of clients. Afterwards every write that one of them saw acknowledged must be there."""
    kinds = {"kept": ("transaction", True), "short": ("session", False), "session": ("session", True)}
    writers = {kind: Writer(platform.url(mode), f"{label} {kind}", keeps) for kind, (mode, keeps) in kinds.items()}
    with contextlib.closing(connect(platform.url("session"))) as connection, connection:
        connection.cursor().execute("CREATE TABLE IF NOT EXISTS writes (writer text, number int, PRIMARY KEY (writer, number))")
    try:
        for writer in writers.values():
            writer.start()
            writer.goes_on()
        yield writers
        for writer in writers.values():
            writer.goes_on()
    finally:
        for writer in writers.values():
            writer.stopped.set()
        for writer in (each for each in writers.values() if each.ident):
            writer.join(180)
            print(f"{writer.name}: {len(writer.acknowledged)} writes, longest gap {writer.longest_gap:.2f} s, errors {writer.errors}")
    stored = set(platform.sql("SELECT writer, number FROM writes"))
    assert {(writer.name, number) for writer in writers.values() for number in writer.acknowledged} - stored == set()
