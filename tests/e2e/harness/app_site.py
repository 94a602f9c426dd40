# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications in a project from `init`, and a visitor whom the edge does not exempt from its limits."""

from __future__ import annotations

import contextlib
import dataclasses
import http.client
import json
import socket
import ssl
import subprocess

import yaml
from plays import write_files

from harness import app_images, support
from harness.user_project import DOMAIN


@dataclasses.dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self):
        assert self.status == 200, (self.status, self.body[:500])
        return json.loads(self.body)


class Site:
    """``hosts`` are the lab's names of the project's hosts, and ``address`` is that of its edge."""

    def __init__(self, project, hosts, address):
        self.project, self.hosts, self.address = project, list(hosts), address

    def init(self, image, **answers):
        """Once, also if the project is kept. Nothing else changes what init has written."""
        if not self.project.inventory().exists():
            self.project.init(self.project.addresses, image, **answers)
            self.project.edit("group_vars/all/lab.yml", lambda settings: settings.pop("edge_unlimited_networks"))

    def use_images(self, **images):
        """Brings images to the project's registry, each by its name in platform_images."""
        sources = {name: f"oci:{app_images.layout(image)}:image" for name, image in images.items()}
        main = yaml.safe_load((self.project.inventory() / "group_vars/all/main.yml").read_text())
        if not sources.items() <= main["registry_sources"].items():
            self.project.edit("group_vars/all/main.yml", lambda variables: variables["registry_sources"].update(sources))
            self.project.play("playbooks/images.yml")

    def write(self, **files):
        write_files(self.project.inventory() / "group_vars/all", {f"{name}.yml": content for name, content in files.items()})

    def connect(self, host=DOMAIN, address=""):
        connection = http.client.HTTPConnection(host)
        trust = ssl.create_default_context(cafile=self.project.ca_file())
        connection.sock = trust.wrap_socket(socket.create_connection((address or self.address, 443), 100), server_hostname=host)
        return connection

    def ask(self, path, host=DOMAIN, method="GET", body=None, headers=None, address=""):
        with contextlib.closing(self.connect(host, address)) as connection:
            connection.request(method, path, body, {"User-Agent": "test", **(headers or {})})
            answer = connection.getresponse()
            return Answer(answer.status, answer.headers, answer.read())

    def visit(self, path, host=DOMAIN, method="GET", body=None, headers=None):
        """For visitors.traffic. Status 0 stands for no answer."""
        try:
            answer = self.ask(path, host, method, body, headers)
        except (OSError, http.client.HTTPException) as error:
            return 0, repr(error)
        return answer.status, answer.body.decode(errors="replace")

    def on_host(self, command, host=-1):
        return app_images.run("docker", "exec", f"{support.LAB}-{self.hosts[host]}", "sh", "-c", command)

    def container_of(self, name, host=-1):
        return self.on_host(f"docker ps --quiet --filter label=novacorrente.app={name} --filter label=com.docker.compose.service=app", host).strip()

    def run_in(self, name, *words, host=-1):
        """Runs a command in an application's container, with its secrets. Returns the exit code and the output."""
        inside = ["docker", "exec", self.container_of(name, host), "/.platform/busybox", "sh", "/.platform/launch.sh", *words]
        done = subprocess.run(["docker", "exec", f"{support.LAB}-{self.hosts[host]}", *inside], capture_output=True, text=True, timeout=300, check=False)
        return done.returncode, (done.stdout + done.stderr).strip()

    def python(self, name, program, host=-1):
        code, shown = self.run_in(name, "python", "-c", program, host=host)
        assert code == 0, shown
        return shown
