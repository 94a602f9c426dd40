# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's project on hosts of its own in the lab: the collection is installed outside the checkout, and `init` writes the inventory."""

from __future__ import annotations

import contextlib
import http.client
import pathlib
import shutil
import socket
import ssl
import tempfile
import typing as t

import yaml
from plays import write_files
from projects import Machine

from harness import app_images, lab_hosts, lab_images, support

HOSTS = {"new1": 55, "new2": 56, "new3": 57}
DOMAIN = "shop.lab.test"
# What the lab's small containers need.
LAB_SETTINGS = (
    "platform_canary_seconds",
    "platform_canary_requests",
    "rollout_gate_healthy_time",
    "rollout_gate_interval",
    "edge_unlimited_networks",
    "mongodb_open_files",
    "probe_rates",
)
SECONDS = 1800


def sources(*more: str) -> dict[str, str]:
    """registry_sources for the edge, and for ``more`` images of the platform or of app_images."""
    names = ("haproxy", "keepalived", "nginx", *more)
    others = {name: f"oci:{app_images.layout(f'{name}:1')}:image" for name in names if not lab_images.is_known(name)}
    return {**lab_images.sources(*filter(lab_images.is_known, names)), **others}


class Project:
    """``addresses`` are those of empty hosts."""

    def __init__(self, machine: Machine, addresses: list[str], log: str) -> None:
        self.machine, self.addresses, self.log, self.runs = machine, addresses, log, 0
        self.settings = yaml.safe_load((support.LAB_INVENTORY / "group_vars/all/lab.yml").read_text())

    def inventory(self, environment: str = "prod") -> pathlib.Path:
        return self.machine.project / "inventories" / environment

    def answers(self, image: str, more: t.Iterable[str] = (), services: t.Iterable[str] = ()) -> dict[str, t.Any]:
        """The lab has no Docker Hub, so all images come from its own layouts. ``more`` names optional ones."""
        return {"domain": DOMAIN, "image": f"oci:{app_images.layout(image)}:image", "sources": sources(*services, *more)}

    def init(self, hosts: list[str], image: str, environment: str = "prod", more: t.Iterable[str] = (), **answers: t.Any) -> None:
        """With the lab's settings, and with this machine among the operators, so that a test can ask the databases."""
        # With several hosts, init turns on central logs and traces.
        more = [*more, *(lab_images.STORES if len(hosts) > 1 else ())]
        lab = {"user": "operator", "operations_networks": self.settings["platform_operations_networks"]}
        code, shown = self.machine.init(hosts=hosts, environment=environment, **{**lab, **self.answers(image, more, answers.get("services", ())), **answers})
        assert code == 0, shown
        shutil.copy(self.machine.home / "lab/.known_hosts", self.inventory(environment) / ".known_hosts")
        write_files(self.inventory(environment), {"group_vars/all/lab.yml": {name: self.settings[name] for name in LAB_SETTINGS}})

    def edit(self, name: str, change: t.Callable[[t.Any], None], environment: str = "prod") -> None:
        path = self.inventory(environment) / name
        content = yaml.safe_load(path.read_text())
        change(content)
        path.write_text(yaml.safe_dump(content, width=1000))

    def run(self, *words: str, **environment: str) -> support.Run:
        """A command that has to succeed. Its output is kept in tests/output."""
        code, shown = self.machine.run(*words, timeout=SECONDS, **environment)
        self.runs += 1
        write_files(support.OUTPUT, {f"{self.log}-{self.runs}.log": shown})
        assert code == 0, f"tests/output/{self.log}-{self.runs}.log: {shown[-4000:]}"
        return support.Run(code, shown, 0)

    def play(self, playbook: str = "site.yml", *words: str, environment: str = "prod") -> support.Run:
        run = self.run("ansible-playbook", playbook, "-i", f"inventories/{environment}", *words)
        assert run.recap(), run.text
        return run

    def ca_file(self, environment: str = "prod") -> pathlib.Path:
        return self.inventory(environment) / ".platform/pki/ca.crt"

    def ask(self, address: str, path: str, method: str = "GET", environment: str = "prod", headers: t.Any = None) -> tuple[int, str]:
        """Status and body, over TLS that the project's CA vouches for. Status 0 stands for no answer."""
        trust = ssl.create_default_context(cafile=self.ca_file(environment))
        with contextlib.closing(http.client.HTTPConnection(DOMAIN)) as connection:
            try:
                connection.sock = trust.wrap_socket(socket.create_connection((address, 443), 30), server_hostname=DOMAIN)
                connection.request(method, path, headers=headers or {})
                answer = connection.getresponse()
                return answer.status, answer.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as error:
                return 0, repr(error)


def addresses_of(inventory: pathlib.Path, hosts: t.Iterable[str]) -> list[str]:
    made = yaml.safe_load((inventory / "generated.yml").read_text())["all"]
    return [made["hosts"][name]["ansible_host"] for name in hosts]


def opened(home: pathlib.Path, hosts: t.Iterable[str], log: str) -> Project:
    """The project in ``home``, for hosts that were made with ``home``/lab as their inventory."""
    made = yaml.safe_load((home / "lab/generated.yml").read_text())["all"]
    login = {
        "ANSIBLE_PRIVATE_KEY_FILE": made["vars"]["ansible_ssh_private_key_file"],
        "ANSIBLE_SSH_CONTROL_PATH_DIR": f"{home}/cp",
    }
    return Project(Machine(home, environment=login), addresses_of(home / "lab", hosts), log)


@contextlib.contextmanager
def project(
    log: str,
    count: int,
    way: str = "archive",
    names: t.Mapping[str, int] = HOSTS,
    resumable: bool = False,
    system: str = "debian13",
) -> t.Iterator[Project]:
    """``names`` has the last number of each host's address. Tests that run at the same time need different ones.

    With E2E_KEEP=1 a ``resumable`` project and its hosts stay, and the next session goes on with them.
    """
    lab_hosts.shut_down_shared()
    hosts = dict(list(names.items())[:count])
    # A short path, which the sockets of SSH need.
    kept = pathlib.Path(tempfile.gettempdir(), f"e2e-{log}") if resumable and support.KEEP else None
    with contextlib.nullcontext(str(kept)) if kept else tempfile.TemporaryDirectory(prefix="e2e-") as folder:
        home = pathlib.Path(folder)
        try:
            if not (kept and (home / "lab/generated.yml").exists() and hosts.keys() <= lab_hosts.present().keys()):
                lab_hosts.remove(names)
                shutil.rmtree(home, ignore_errors=True)
                lab_hosts.add(hosts, home / "lab", system)
            made = opened(home, hosts, log)
            shutil.rmtree(home / "collections", ignore_errors=True)
            if way:
                made.machine.install(way)
            yield made
        finally:
            if not kept:
                lab_hosts.remove(names)
