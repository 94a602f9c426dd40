# SPDX-License-Identifier: GPL-3.0-or-later
"""A Django site on three hosts of its own, made and used only through an installed `corrente`, with the defaults of `init`."""

import concurrent.futures
import contextlib
import os
import subprocess

import pexpect
import projects
import yaml
from plays import write_files

from harness import app_images, lab_hosts, support, user_project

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


class Shop:
    """prod is used through an installation from a wheel, and staging through one from Git."""

    def __init__(self, project):
        self.project, self.machine, self.directory = project, project.machine, project.machine.project
        self.programs = {"prod": self.machine.install_command("wheel"), "staging": self.machine.install_command("git")}
        # Nothing of the checkout.
        self.variables = {name: value for name, value in self.machine.variables().items() if name not in ("ANSIBLE_COLLECTIONS_PATH", "PYTHONPATH")}
        self.variables["PATH"] = ":".join(path for path in os.environ["PATH"].split(":") if path != str(projects.BIN))

    def words(self, *words, environment="prod"):
        # A test run in the background ignores Ctrl-C.
        return ["env", "--default-signal=INT", str(self.programs[environment]), "-e", environment, *map(str, words)]

    def corrente(self, *words, given=b"", environment="prod", status=0, **variables):
        command = self.words(*words, environment=environment)
        done = subprocess.run(command, input=given, capture_output=True, cwd=self.directory, env=self.variables | variables, timeout=user_project.SECONDS)
        shown = (done.stdout[-5000:] + done.stderr[-3000:]).decode(errors="replace")
        with (support.OUTPUT / "corrente.log").open("a") as log:
            print("$ corrente", *command[3:], f"\n{shown}", file=log)
        assert status in (None, done.returncode), shown
        return done

    @contextlib.contextmanager
    def started(self, *words, **streams):
        streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, **streams}
        with subprocess.Popen(self.words(*words), cwd=self.directory, env=self.variables, start_new_session=True, **streams) as process:
            try:
                yield process
            finally:
                process.terminate()

    def terminal(self, *words, environment="prod"):
        program, *rest = self.words(*words, environment=environment)
        return pexpect.spawn(program, rest, cwd=self.directory, env=self.variables, encoding="utf-8", timeout=300)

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
        stores = user_project.STORES if len(addresses) > 1 else ()
        sources = self.project.answers("nginx:1", stores, services=SERVICES)["sources"]
        write_files(self.machine.home, {"answers.yml": {"init_sources": sources}})
        child = self.terminal("init", "--app=shop", "--answers", self.machine.home / "answers.yml", environment=environment)
        dialogue = [("SSH login", ", ".join(f"operator@{address}" for address in addresses))]
        dialogue += [("Free address", "")] * (len(addresses) > 1)
        dialogue += [("host name", "localhost"), ("Accepted is a fully qualified", user_project.DOMAIN)]
        dialogue += [("[build:.]", ""), ("[8000]", ""), ("Data services", "postgres, mongo"), ("S3 bucket", "")]
        for question, answer in dialogue:
            child.expect_exact(question)
            child.sendline(answer)
        child.expect(pexpect.EOF, timeout=user_project.SECONDS)
        assert child.wait() == 0 and f"corrente -e {environment} deploy" in child.before, child.before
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
