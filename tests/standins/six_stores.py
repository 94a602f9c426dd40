# SPDX-License-Identifier: GPL-3.0-or-later
"""An application with PostgreSQL, MongoDB, Neo4j, Redis, S3 and a volume on loopback, and its backup host.

The servers, the backup program, the agents and the freezer are real. Its methods call the program as the engine does.
"""

import contextlib
import dataclasses
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import time

import backup_runner
import control_groups
import item_writer
import postgresql_backups
import restic_repositories
import volume_hosts
from backup_host import finish, programs
from backup_program import settings_in
from program_names import python_path
from store_servers import PASSWORD, MinIO, MongoDB, Neo4j, Redis

from ansible_collections.novacorrente.platform.plugins.module_utils._base.locks import locked
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import app_restore
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.programs.backup_base.containers import docker, wait

DATA = {"postgresql": ["shop"], "mongodb": ["shop"], "neo4j": ["neo4j"], "redis": ["3"], "minio": ["shop"]}
DATA["volumes"] = ["shop/files"]
GROUP = {"apps": ["shop"], "data": DATA}
# Seconds. Two of these sites and their restores share two processors.
MAX_PAUSE = 20


class Site:
    def __init__(self, folder, stack):
        self.folder, self.directory = folder, folder / "backup"
        # The released commit whose backup program runs.
        self.commit = ""
        self.runs, self.pauses, self.seconds = 0, [], 0.0
        self.application, self.log = contextlib.ExitStack(), folder / "acknowledged"
        self.log.touch()
        self.postgresql = stack.enter_context(postgresql_backups.cluster(self.made("postgresql"), members=1))
        authority = self.postgresql.authority
        self.servers = {kind.tier: kind(self.made(kind.tier)) for kind in (MongoDB, Neo4j, Redis, MinIO)}
        for server in self.servers.values():
            server.authority, server.ca_file = authority, str(authority.file)
            stack.callback(server.remove)
        (folder / "client").symlink_to("neo4j/client")
        self.member = stack.enter_context(volume_hosts.VolumeHost(folder / "member", authority).serving())
        self.certificate = authority.leaf(*volume_hosts.CLIENT)
        record = {"data": [{"tier": tier, "name": names[0]} for tier, names in DATA.items()]}
        self.member.write("../live/app.json", json.dumps(record))
        self.create_stores()
        stack.callback(self.remove_containers)
        stack.callback(self.application.close)
        for name in ("first", "second"):
            self.create_repository(name)

    def made(self, name):
        (self.folder / name).mkdir()
        return self.folder / name

    def create_stores(self):
        for server in self.servers.values():
            server.recreate()
        shutil.rmtree(self.member.data)
        (self.member.data / "files").mkdir(parents=True)

    def create_repository(self, name):
        for tier in DATA:
            restic_repositories.create(self.folder / name / tier, settings_in(self.folder).secret(tier))

    def remove_containers(self):
        self.run("cancel")
        label = f"--filter=label={backup_runner.name_of(self.folder)}"
        for container in docker("ps", "--all", "--quiet", label).split():
            docker("rm", "--force", "--volumes", container)
        for network in docker("network", "ls", "--quiet", label).split():
            docker("network", "rm", network)

    # The application

    @property
    def acknowledged(self):
        return [int(line) for line in self.log.read_text().split()]

    def start(self):
        """Returns once it writes."""
        postgresql_backups.ask(self.postgresql.url("session"), "CREATE TABLE IF NOT EXISTS items (number int)")
        count, servers = len(self.acknowledged), self.servers
        given = {"ca_file": servers["redis"].ca_file, "password": PASSWORD, "first": count, "log": str(self.log)}
        given.update(postgresql=self.postgresql.url("session"), volume=str(self.member.data / "files"))
        given.update({tier: servers[tier].config["members"][0] for tier in ("mongodb", "minio")})
        given.update(redis=servers["redis"].port, neo4j=f"127.0.0.1:{servers['neo4j'].member.https_port}")
        (self.folder / "writer.json").write_text(json.dumps(given))
        command = [sys.executable, item_writer.__file__, str(self.folder / "writer.json")]
        self.writer, _control = self.application.enter_context(control_groups.running(command, control_groups.KINDS[0]))
        (self.member.home / "pid").write_text(str(self.writer.pid))
        (self.member.home / "stopped").unlink(missing_ok=True)
        wait("the application writes", lambda: len(self.acknowledged) > count or self.writer.poll() is not None)
        self.started = time.monotonic()

    def stop(self):
        self.writer.terminate()
        assert self.writer.wait(120) == 0, "A write has failed."
        self.seconds += time.monotonic() - self.started
        self.application.close()
        (self.member.home / "stopped").touch()

    def items(self):
        """By store. A key, an object, a node or a file that is no item fails."""
        shop, graph = self.servers["mongodb"].client.shop, self.servers["neo4j"].member
        found = {
            "postgresql": [row[0] for row in self.postgresql.sql("SELECT number FROM public.items", "shop")],
            "mongodb": [document["_id"] for document in shop.items.find()],
            "neo4j": [row[0] for row in graph.query("MATCH (n) RETURN n.number", timeout=120).rows],
            "redis": self.servers["redis"].connect(self.servers["redis"].port, 3).keys(),
            "minio": [each.object_name for each in self.servers["minio"].client.list_objects("shop", recursive=True)],
            "volumes": os.listdir(self.member.data / "files"),
        }
        assert all(len(items) == len(set(items)) for items in found.values())
        return {tier: set(map(int, items)) for tier, items in found.items()}

    def collections(self):
        client = self.servers["mongodb"].client
        names = set(client.list_database_names()) - {"admin", "config", "local", "ledger"}
        return [f"{name}.{each}" for name in names for each in client[name].list_collection_names()]

    def databases(self):
        return [row[0] for row in self.postgresql.sql("SELECT datname FROM pg_database WHERE datname ~ '^shop'")]

    # The backup program

    def settings(self):
        repositories = [self.folder / "first", self.folder / "second"]
        found = settings_in(self.directory, ca_file=self.servers["redis"].ca_file, repositories=repositories)
        found = {**dataclasses.asdict(found), "together": list(DATA), "max_pause": MAX_PAUSE}
        del found["tiers"]
        found.update({tier: server.config for tier, server in self.servers.items()})
        found["postgresql"] = postgresql_backups.config_of(self.postgresql)
        found["volumes"] = {"certificate": self.certificate.certificate, "key": self.certificate.key}
        found["volumes"].update(agents={"one": self.member.address}, apps={"shop": ["one"]})
        return found

    def run(self, *words, **variables):
        file = self.folder / "backup.json"
        file.write_text(json.dumps(self.settings(), default=str))
        logins = {tier: server.login for tier, server in self.servers.items()}
        logins.update(postgresql=postgresql_backups.LOGIN, volumes={"password": volume_hosts.PASSWORD})
        (self.folder / "logins.json").write_text(json.dumps(logins))
        environment = {name: value for name, value in os.environ.items() if name in ("HOME", "DOCKER_HOST")}
        source = python_path(self.commit, self.folder)
        environment.update(PYTHONPATH=str(source), PATH=f"{programs()}:{os.environ['PATH']}")
        environment.update({f"PLATFORM_BACKUP_{name}": value for name, value in variables.items()})
        command = [sys.executable, backup_runner.__file__, str(self.folder), "", f"--settings={file}", *words]
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
        with (self.folder / "logins.json").open() as stream:
            done = finish(subprocess.Popen(command, env=environment, stdin=stream, **pipes))
        assert done.code == 0, f"{words}: {done.errors}"
        return done.output

    def ask(self, *words, **variables):
        return json.loads(self.run(*words, **variables))

    def point(self, do, variables=None, **request):
        return self.ask("point", f"--request={json.dumps({'do': do, **request})}", **(variables or {}))

    def next_run(self):
        self.runs += 1
        return f"run-{self.runs:03}"

    def back_up(self):
        self.run("run")

    def make_point(self):
        point = self.point("make", point={"name": self.next_run(), **GROUP}, seconds=300)
        assert not point["problems"]
        self.pauses += [point["pause"]] if "pause" in point else []
        return point

    def prepare(self, answer):
        began = time.monotonic()
        while answer["working"]:
            answer = self.ask("follow")
            print(*(f"  {time.monotonic() - began:3.0f} s {line}" for line in answer["lines"]), sep="\n")
        assert not answer["problem"]

    def exchange(self, work):
        """Returns the items from just before the exchange, and the program's answer. The application stays stopped."""
        self.stop()
        before, began = self.items(), time.monotonic()
        answer = work()
        print(f"  The exchange took {time.monotonic() - began:.1f} s.")
        return before, answer

    def restore(self, command):
        """Does what this command of `corrente restore` does. Returns the items before it, and the printed undos."""
        words, name = shlex.split(command), self.next_run()
        (option, value), tiers = words[-2:], words[2:-2]
        if tiers == ["--app", "shop"]:
            if option == "--point":
                choice = app_restore.by_name(GROUP, self.point("list")["points"], value)
            else:
                choice = app_restore.by_time(GROUP, self.ask("points"), Options(to=value).moment, time.time())
            tiers, option, value = list(choice.point["data"]), "--point", json.dumps(choice.point)
        self.prepare(self.ask("check", *tiers, option, value, WAITS="1", ATTEMPT=name))
        variables = {"ATTEMPT": name, "OUTPUT": "text", "COMMAND": shlex.join(words[:-2])}
        before, said = self.exchange(lambda: self.run("restore", *tiers, option, value, "--into-place", **variables))
        return before, re.findall(r"To undo it: (.*?), or", said)

    def roll_back(self, point):
        """The data's part of `corrente rollback --with-data`. Returns the items before it, and the undo's point."""
        name = self.next_run()
        request = {"point": point, "aside": {"name": name, "undo": name, **GROUP}, "resumes": False}
        self.prepare(self.point("try", {"WAITS": "1"}, **request))
        before, answer = self.exchange(lambda: self.point("return", **request))
        return before, answer["undo"]

    def recover(self, *options):
        """Only the second repository is left. Returns what the restore has said. The application stays stopped."""
        self.stop()
        self.run("cancel")
        for tier in DATA:
            # The snapshots of a recovery point may still be on their way.
            with locked(self.directory / f"sets/{tier}.lock"):
                pass
        for folder in (self.directory, self.folder / "first"):
            shutil.rmtree(folder)
        self.create_stores()
        postgresql_backups.rebuild(self.postgresql)
        self.create_repository("first")
        self.directory.mkdir()
        (self.directory / "recovery.json").write_text(json.dumps(dict.fromkeys(DATA)))
        said = self.run("restore", "--into-place", "--no-safety-copy", "--recovery", *options, OUTPUT="text")
        (self.directory / "recovery.json").unlink()
        return said


@contextlib.contextmanager
def site_in(folder):
    try:
        with contextlib.ExitStack() as stack:
            yield Site(folder, stack)
    finally:
        shutil.rmtree(folder, ignore_errors=True)
