# SPDX-License-Identifier: GPL-3.0-or-later
"""A project whose only host is this machine, and database servers in containers that are confined as members are.

`ssh` is a stand-in that runs platform-run here, and `docker ps` shows it only the servers of this project.
"""

import base64
import contextlib
import json
import os
import shutil
import subprocess
import sys
import time

import pytest
import yaml
from authority import Authority
from plays import HERE, REPOSITORY, write_files
from ports import WORKER
from program_names import COLLECTIONS, PACKAGE
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.module_utils._base.stored_format import FORMAT
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete

# Nothing listens on the second, as on a member that is down.
ADDRESS, DOWN = f"127.{WORKER}.43.1", f"127.{WORKER}.43.2"
SEED, USER = "the seed of this test", "10050:10050"
TIERS = ("postgresql", "mongodb", "redis", "neo4j")
SSH = """#!/bin/sh
while [ "$1" != -- ]; do
  [ "$1" = -L ] && exec forward "$2"
  shift
done
shift 2
[ "$1" = test ] && exit 0
[ -n "$VIEWER" ] && exit 1
[ "$3" = -l ] && exit 0
exec platform-run "$4" "$5"
"""
RUN = f"""#!{sys.executable}
import sys, syslog
sys.path.insert(0, "{COLLECTIONS}")
syslog.syslog = lambda _level, text: print(text, file=open(__file__ + ".audit", "a"), flush=True)
from {PACKAGE}.ops import entry
sys.exit(entry.main(entry.RUN))
"""
# As `ssh -L ADDRESS:PORT:ADDRESS:PORT HOST "echo; cat"`.
FORWARD = f"""#!{sys.executable}
import socket, sys, threading
address, port, target, target_port = sys.argv[1].split(":")
listener = socket.create_server((address, int(port)))
def copy(source, sink):
    while block := source.recv(65536):
        sink.sendall(block)
def serve():
    while True:
        near, far = listener.accept()[0], socket.create_connection((target, int(target_port)))
        for ends in ((near, far), (far, near)):
            threading.Thread(target=copy, args=ends, daemon=True).start()
threading.Thread(target=serve, daemon=True).start()
print(flush=True)
sys.stdin.read()
"""
DOCKER = """#!/bin/sh
verb=$1; shift
[ $verb = ps ] && set -- --filter=label=test={home} "$@"
[ $verb = run ] && set -- --label=test={home} "$@"
exec {docker} $verb "$@"
"""


def eventually(check, seconds=240):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(Exception):
            if found := check():
                return found
        time.sleep(0.3)
    assert (found := check())
    return found


def account(app, service):
    """As the service's role would create it, and the fields of its login."""
    offer = complete(yaml.safe_load((REPOSITORY / "roles" / service / "meta/tier.yml").read_text()))["offers"]
    settings = {"addresses": {}, "separate": True, "edition": "community"}
    fields = services.fields_of(app, {}, offer, settings, SEED, "")
    return services.account_of(offer, fields), fields


class Site:
    def __init__(self, home):
        environment = {"PYTHONPATH": str(REPOSITORY / "cli"), "PLATFORM_TEST_HELD": str(home / "held")}
        self.home, self.machine = home, Machine(home, environment=environment)
        self.options = {"cwd": self.machine.project, "env": self.machine.variables()}
        self.authority = Authority(home)
        app = {"image": "registry.example.org/shop:1", "hosts": "app"}
        apps = {
            "shop": {**app, "uses": list(TIERS)},
            "blog": {**app, "uses": ["postgresql", "mongodb"]},
            "hosted": {**app, "uses": {"postgresql": {"url": "postgresql://me:Zq7@db.example.org/hosted"}}},
        }
        variables = {
            **HERE,
            "ansible_host": ADDRESS,
            "platform_address": ADDRESS,
            "platform_name": "trial",
            "platform_root": str(home / "srv"),
            "platform_app_secret": SEED,
            "platform_apps": apps,
            "mongodb_set_name": "set",
            "__platform_run": str(home / "bin/platform-run"),
        }
        files = {
            "bin/ssh": SSH,
            "bin/forward": FORWARD,
            "bin/platform-run": RUN,
            "bin/docker": DOCKER.format(home=home, docker=shutil.which("docker")),
            "project/ansible.cfg": "[connection]\npipelining = true\n",
            "project/inventories/prod/hosts.yml": {name: {"hosts": {"node1": {}}} for name in (*TIERS, "app")},
            "project/inventories/prod/group_vars/all/main.yml": variables,
        }
        write_files(home, {**files, "srv/journal/format.json": json.dumps({"format": FORMAT})})

    def start(self, *words, **options):
        streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        # A test run in the background ignores Ctrl-C.
        command = ["env", "--default-signal=INT", sys.executable, "-m", "corrente", *words]
        return subprocess.Popen(command, **{**self.options, **streams, **options})

    def run(self, *words, given=b"", status=0):
        done = subprocess.run(words, input=given, capture_output=True, **self.options)
        assert done.returncode == status and b"Traceback" not in done.stderr, (done.stdout + done.stderr)[-2500:]
        return done

    def corrente(self, *words, **options):
        return self.run(sys.executable, "-m", "corrente", *words, **options)

    def verb(self, name, app, service, status=0, changes=(), **request):
        """Calls the host's side alone, which is quicker. ``changes`` are those of the login."""
        fields = account(app, service)[1]
        login = {key: fields.get(key, service) for key in ("port", "database", "username", "password")}
        login.update(app=app, service=service, tier=service, addresses=[DOWN, ADDRESS], options={"set_name": "set"})
        login.update(changes)
        encoded = base64.b64encode(json.dumps(request).encode())
        return self.run("platform-run", name, encoded, given=json.dumps(login).encode(), status=status)

    def load(self, app, service, dump, status=0, source=""):
        """Takes the steps of an import, and returns the answer of db_save. ``status`` is that of the first step."""
        path = self.home / "dump"
        path.write_bytes(dump)
        loaded = self.verb("db_stage", app, service, status, path=str(path), source=source)
        if status:
            return loaded
        saved = self.verb("db_save", app, service, path=str(path))
        exchanged = self.verb("db_exchange", app, service, **json.loads(loaded.stdout), **json.loads(saved.stdout))
        assert json.loads(exchanged.stdout) == {}
        return saved

    def clients(self):
        return self.run("docker", "ps", "--all", "--quiet", "--filter=label=novacorrente.db-client").stdout.split()

    @contextlib.contextmanager
    def server(self, tier, script, files, image=""):
        image = image or os.environ.get(f"{tier.upper()}_TEST_IMAGE", f"novacorrente-lab/{tier}:latest")
        if self.machine.run("docker", "image", "inspect", image)[0]:
            pytest.skip(f"needs the image {image}")
        root, leaf = self.home / "srv" / tier, self.authority.leaf(ADDRESS)
        key, certificate = leaf.key.read_text(), leaf.certificate.read_text()
        tls = {"ca.crt": self.authority.file.read_text(), "key": key, "crt": certificate, "pem": key + certificate}
        write_files(root, {**files, **{f"live/tls/{name}": text for name, text in tls.items()}})
        (root / "data").mkdir()
        self.run("chown", "-R", USER, root)
        self.run("chmod", "-R", "u=rwX,go=", root)
        words = ["--network=host", "--read-only", "--cap-drop=ALL", f"--user={USER}", "--tmpfs=/tmp:exec"]
        words += [f"--label=novacorrente.tier={tier}", f"-v{root}/live:/live:ro", f"-v{root}/data:/data"]
        container = self.run("docker", "run", "-d", *words, "--entrypoint=sh", image, "-ec", script).stdout.strip()
        try:
            yield container
        finally:
            self.run("docker", "rm", "--force", "--volumes", container)
