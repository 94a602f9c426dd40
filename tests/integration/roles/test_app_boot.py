# SPDX-License-Identifier: GPL-3.0-or-later
"""The wait after a boot, in an image without any file, against real servers on a network of their own."""

import contextlib
import os
import tarfile
import time
import types
import uuid

import jinja2
import postgresql_servers
import pytest
from edge_servers import docker, wait_for
from plays import REPOSITORY

HOST_IMAGE, POSTGRESQL = os.environ.get("HOST_IMAGE", ""), postgresql_servers.IMAGE
pytestmark = [
    pytest.mark.servers,
    pytest.mark.skipif(not (HOST_IMAGE and POSTGRESQL), reason="needs HOST_IMAGE and POSTGRESQL_TEST_IMAGE"),
]
CONFIG = REPOSITORY / "roles/app/templates/release/config"
BUSYBOX = "/.platform/busybox"
# It accepts connections and refuses sessions, as during the recovery from a crash.
STANDBY = """
cd /tmp && PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin | tail -n 1) && initdb --no-sync data &&
touch data/standby.signal && echo 'host all all all scram-sha-256' >>data/pg_hba.conf &&
exec postgres -D data -k /tmp -h '*' -c hot_standby=off -c fsync=off
"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder, name = tmp_path_factory.mktemp("boot"), f"boot-test-{uuid.uuid4().hex[:8]}"
    folder.chmod(0o755)
    script = jinja2.Template((CONFIG / "boot.sh.j2").read_text(), trim_blocks=True)
    (folder / "boot.sh").write_text(script.render({"__app_settings": {"uses": {"db": {}}}}))
    (folder / "launch.sh").write_text((CONFIG / "launch.sh").read_text())
    (folder / "boot").mkdir()
    tarfile.open(folder / "empty.tar", "w").close()
    with contextlib.ExitStack() as stack:
        source = docker("create", HOST_IMAGE).split()[-1]
        stack.callback(docker, "rm", "--volumes", source)
        docker("cp", "--follow-link", f"{source}:/usr/bin/busybox", str(folder))
        docker("import", str(folder / "empty.tar"), name)
        stack.callback(docker, "image", "rm", name)
        docker("network", "create", "--internal", name)
        stack.callback(docker, "network", "rm", name)
        yield types.SimpleNamespace(folder=folder, name=name)


@pytest.fixture
def create(lab):
    with contextlib.ExitStack() as stack:

        def create(*words):
            made = docker("create", "--init", f"--network={lab.name}", f"--volume={lab.folder}:/.platform:ro", *words)
            stack.callback(docker, "rm", "--force", "--volumes", made.split()[-1])
            return made.split()[-1]

        yield create


@pytest.fixture
def start(lab, create):
    def start(*checks, kind="member", seconds=300, booted=3600):
        """``booted`` is the time of the boot, in seconds from now. With one in the future, all ``seconds`` are left."""
        script = [BUSYBOX, "sh", "/.platform/boot.sh", kind, str(seconds), *checks, "--"]
        options = ["--user=10100", "--read-only", "--stop-signal=WINCH", "--env=a.b=1", "--env=host=mine"]
        made = create(*options, lab.name, *script, BUSYBOX, "env")
        os.utime(lab.folder / "boot", (time.time() + booted,) * 2)
        docker("start", made)
        return made

    return start


def wait_for_log(container, text):
    wait_for(text, lambda: text in docker("logs", container))


def outcome(container):
    return docker("wait", container).strip(), docker("logs", container)


def test_it_waits_until_postgresql_takes_sessions_and_keeps_its_variables(create, start):
    server = create("--network-alias=db", "--user=postgres", "--entrypoint=sh", POSTGRESQL, "-c", STANDBY)
    docker("start", server)
    wait_for_log(server, "entering standby mode")
    app = start("db db 5432 pgwire app_shop shop")
    wait_for_log(app, "Waiting for db")
    assert "FATAL:  the database system is" in docker("logs", server) and "a.b" not in docker("logs", app)
    docker("exec", server, "sh", "-c", "$(ls /usr/lib/postgresql/*/bin/pg_ctl | tail -n 1) promote -D /tmp/data")
    code, log = outcome(app)
    assert (code, "without it" in log, {"a.b=1", "host=mine"} <= set(log.split())) == ("0", False, True), log


def test_it_waits_for_each_service_by_a_name_that_does_not_resolve_yet(lab, create, start):
    app = start("pdf pdf.internal 8080 http /.platform/launch.sh", "db one,two,three 8080 tcp")
    serve = [lab.name, BUSYBOX, "httpd", "-f", "-p", "8080", "-h", "/"]
    wait_for_log(app, "Waiting for pdf")
    docker("start", create("--network-alias=pdf.internal", "--network-alias=one", *serve))
    wait_for_log(app, "Waiting for db")
    docker("start", create("--network-alias=three", *serve))
    code, log = outcome(app)
    assert (code, "without it" in log, "a.b=1" in log) == ("0", False, True), log


@pytest.mark.parametrize("protocol", ["mysql", "redis", "bolt", "pgwire a b", "http /"])
def test_an_open_port_is_no_answer_and_the_wait_has_an_end(lab, create, start, protocol):
    closes = [BUSYBOX, "nc", "-ll", "-p", "8080", "-e", BUSYBOX, "true"]
    docker("start", create("--network-alias=db", lab.name, *closes))
    code, log = outcome(start("proxy db 8080 tcp", f"db db 8080 {protocol}", seconds=2))
    assert (code, "db does not answer" in log, "a.b=1" in log) == ("0", True, True), log


@pytest.mark.parametrize(("kind", "booted"), [("member", -60), ("job", -301)], ids=["a release", "a later job"])
def test_only_a_boot_makes_it_wait(start, kind, booted):
    code, log = outcome(start("db 127.0.0.1 1 tcp", kind=kind, booted=booted))
    assert (code, "db" in log.split(), "a.b=1" in log) == ("0", False, True), log


def test_a_job_waits_and_ends_at_the_images_stop_signal(start):
    app = start("db 127.0.0.1 1 tcp", kind="job", booted=-60)
    wait_for_log(app, "Waiting for db")
    docker("stop", app)
    assert outcome(app) == ("1", "Waiting for db after the boot.\n")
