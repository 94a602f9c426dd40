# SPDX-License-Identifier: GPL-3.0-or-later
"""A Django site on three hosts of its own, made and used only through an installed `corrente`, with the defaults of `init`."""

import concurrent.futures

import pexpect
import yaml
from plays import write_files

from harness import app_images, lab_hosts, lab_images, support, user_project
from harness.installed import Installed

HOSTS = {"cli1": 71, "cli2": 72, "cli3": 73}
PLACES = {("prod", "node1"): "cli1", ("prod", "node2"): "cli2", ("staging", "node1"): "cli3"}
SERVICES = ["postgresql", "mongodb"]
# Wagtail as `wagtail start` writes it.
DOCKERFILE = """FROM {base}
COPY version.txt /app/version.txt
EXPOSE 8000
CMD ["gunicorn", "--access-logfile=-", "--threads=4", "mysite.wsgi:application"]
"""
MORE = """    before_deploy: python manage.py migrate --noinput
  report:
    build: .
    hosts: app
    schedule: "@daily"
    command: cat version.txt
"""


class Shop(Installed):
    """prod is used through an installation from a wheel, and staging through one from Git."""

    def __init__(self, project):
        super().__init__(project, {"prod": "wheel", "staging": "git"})

    def ssh(self, command, host="node1", environment="prod"):
        return lab_hosts.docker("exec", f"{support.LAB}-{PLACES[environment, host]}", "bash", "-c", command)

    def get(self, path, headers=None, environment="prod"):
        return self.project.ask(self.project.addresses[0 if environment == "prod" else 2], path, environment=environment, headers=headers)

    def assert_converged(self):
        run = support.Run(0, self.corrente("playbook", "site").stdout.decode(), 0)
        assert run.recap() and run.changed() == {}, run.text

    def apps(self, environment="prod"):
        return self.project.inventory(environment) / "group_vars/all/apps.yml"

    def init(self, environment, addresses):
        """In a terminal. The file only says where the lab has its images."""
        stores = lab_images.STORES if len(addresses) > 1 else ()
        sources = user_project.sources(*SERVICES, *stores)
        write_files(self.machine.home, {"answers.yml": {"init_sources": sources}})
        child = self.terminal("init", "--app=shop", "--answers", self.machine.home / "answers.yml", environment=environment)
        dialogue = [("SSH login", ", ".join(f"operator@{address}" for address in addresses))]
        dialogue += [("Free address", "")] * (len(addresses) > 1)
        dialogue += [("host name", "localhost"), ("Accepted is a fully qualified", user_project.DOMAIN)]
        dialogue += [("[build:.]", ""), ("[8000]", ""), ("Data services", "postgres, mongo"), ("S3 bucket", "")]
        for question, answer in [*dialogue, ("gets alerts", "")]:
            child.expect_exact(question)
            child.sendline(answer)
        child.expect_exact(f"corrente -e {environment} deploy", timeout=user_project.SECONDS)
        while child.expect([pexpect.EOF, "password manager"]):
            child.sendline("later")
        assert child.wait() == 0, child.before
        more = MORE if environment == "prod" else MORE.partition("  report:")[0]
        self.apps(environment).write_text(self.apps(environment).read_text() + more)

    def create(self):
        if not (self.directory / "Dockerfile").exists():
            write_files(self.directory, {"Dockerfile": DOCKERFILE.format(base=app_images.build("wagtail:7")), "version.txt": "1"})
        for environment, addresses in (("prod", self.project.addresses[:2]), ("staging", self.project.addresses[2:])):
            if not self.apps(environment).exists():
                self.init(environment, addresses)
            # A host that is a container cannot raise this limit.
            limit = {"mongodb_open_files": self.project.settings["mongodb_open_files"]}
            self.apps(environment).with_name("lab.yml").write_text(yaml.safe_dump(limit))
        key = self.machine.succeed("ssh-keygen", "-y", "-f", self.variables["ANSIBLE_PRIVATE_KEY_FILE"]).strip()
        people = {"platform_people": [{"name": "viewer", "role": "viewer", "keys": [key]}]}
        self.apps().with_name("people.yml").write_text(yaml.safe_dump(people))
        self.machine.commit(self.directory)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda environment: self.corrente("deploy", environment=environment), self.programs))
