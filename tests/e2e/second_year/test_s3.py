# SPDX-License-Identifier: GPL-3.0-or-later
"""S3 on one host from `init`: it restarts, moves to another server, and grows to three hosts."""

import json
import uuid

import pytest
from plays import write_files

from harness import lab_hosts, lab_images, support, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

pytestmark = pytest.mark.long
HOSTS = {"objects1": 236, "objects2": 237, "objects3": 238, "objects4": 239}
GROW = ("playbook", "minio_grow", "-e", "restore_confirm=platform-prod")
# The pipeline's image has Python and MinIO's client.
DOCKERFILE = f"""FROM {support.LAB}/pipeline:latest
COPY server.py /app/
EXPOSE 8080
ENTRYPOINT ["python3", "/app/server.py"]
"""
SERVER = """import http.server, io, json, os, minio

endpoint = os.environ["AWS_ENDPOINT_URL"].removeprefix("http://")
s3 = minio.Minio(endpoint, os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"], secure=False)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        found = []
        for bucket in s3.list_buckets() if self.path == "/all" else ():
            for item in s3.list_objects(bucket.name):
                found.append(s3.get_object(bucket.name, item.object_name).data.decode())
        self.answer(json.dumps(found))

    def do_POST(self):
        _, bucket, key = self.path.split("/")
        if not s3.bucket_exists(bucket):
            s3.make_bucket(bucket)
        s3.put_object(bucket, key, io.BytesIO(self.path.encode()), len(self.path))
        self.answer(self.path)

    def answer(self, text):
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()
"""


class Objects(Installed):
    """Each object holds its own path. The platform creates the bucket `web`, and the application creates `own`."""

    def __init__(self, project):
        super().__init__(project, {"prod": "wheel"})
        self.site, self.acknowledged = Site(project, HOSTS, project.addresses[0]), set()

    def init(self):
        lab_images.build("pipeline")
        write_files(self.directory, {"Dockerfile": DOCKERFILE, "server.py": SERVER})
        write_files(self.machine.home, {"answers.yml": {"init_sources": user_project.sources("minio", "redis")}})
        self.machine.commit(self.directory)
        where = (f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}", "--port=8080")
        self.corrente("init", *where, "--services=minio,redis", f"--answers={self.machine.home}/answers.yml")
        uses = {"s3": {"access": "all"}, "redis": {}}
        self.project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"].update(uses=uses))

    def write(self, number):
        path = f"/{'web' if number % 2 else 'own'}/{uuid.uuid4().hex}"
        status, text = self.site.visit(path, method="POST")
        if status == 200:
            self.acknowledged.add(path)
        return status, text

    def assert_none_lost(self):
        assert [self.write(number)[0] for number in (0, 1)] == [200, 200]
        lost = self.acknowledged - set(self.site.ask("/all").json())
        print(f"{len(lost)} of {len(self.acknowledged)} acknowledged objects are lost")
        assert not lost

    def said(self, *words, fails=False):
        done = self.corrente(*words, status=None if fails else 0)
        assert bool(done.returncode) == fails
        return " ".join((done.stdout + done.stderr).decode().split())


@pytest.fixture(scope="module")
def objects():
    with user_project.project("s3", 4, "", HOSTS, resumable=True) as project:
        made = Objects(project)
        if not project.inventory().exists():
            made.init()
            made.corrente("deploy")
        yield made


def test_a_restart_is_announced(objects):
    objects.assert_none_lost()
    objects.site.write(minio={"minio_stale_upload_hours": 24})
    with visitors.traffic(objects.write, 1):
        assert "out of service during each restart" in objects.said("deploy")
    objects.assert_none_lost()


def test_a_move_fails_no_request(objects):
    objects.machine.commit(objects.directory)
    with visitors.traffic(objects.write, 0.5) as writes:
        objects.corrente("move", objects.project.addresses[1])
    writes.assert_none_failed("a move")
    objects.assert_none_lost()
    objects.corrente("move", "--finish", "--yes")
    lab_hosts.docker("kill", f"{support.LAB}-objects1")


def test_more_hosts_are_refused_with_the_way_out(objects):
    def add_hosts(inventory):
        for number in (2, 3):
            inventory["all"]["hosts"][f"node{number}"] = {"ansible_host": objects.project.addresses[number]}
            inventory["all"]["children"]["minio"]["hosts"][f"node{number}"] = {}

    objects.site.address = objects.project.addresses[1]
    objects.project.edit("hosts.yml", add_hosts)
    with (objects.project.inventory() / ".known_hosts").open("a") as known:
        known.write((objects.machine.home / "lab/.known_hosts").read_text())
    assert "run playbooks/minio_grow.yml" in objects.said("deploy", fails=True)
    assert "Confirm that with" in objects.said(*GROW[:2], fails=True)
    objects.assert_none_lost()


def test_growth_loses_no_object_although_it_is_killed(objects):
    def is_stopped():
        return not objects.site.on_host("docker ps --quiet --filter label=novacorrente.tier=minio", 1).strip()

    objects.site.address, log = objects.project.addresses[1], support.OUTPUT / "grow.log"
    objects.acknowledged |= set(objects.site.ask("/all").json())
    with visitors.traffic(objects.write, 1) as writes:
        with log.open("wb") as file, objects.started(*GROW, stdout=file, stderr=file) as process:
            support.wait_for("the stop", lambda: process.poll() is not None or is_stopped(), user_project.SECONDS, 1)
            assert process.poll() is None, log.read_text()[-3000:]
            support.kill(process)
        objects.corrente(*GROW)
    print(f"{len(writes.failures)} requests were refused, at one a second")
    objects.assert_none_lost()
    assert objects.site.on_host("ls /srv/platform/minio/data/own", 1).split()


def test_the_cluster_is_backed_up_and_serves_without_its_first_node(objects):
    objects.site.address = objects.project.addresses[1]
    assert "Only such a node grows" in objects.said(*GROW, fails=True)
    assert json.loads(objects.corrente("backups", "minio", "--now", "--json").stdout)["minio"]["points"]
    objects.site.on_host("docker compose --project-name minio stop", 1)
    support.wait_for("a write to the other nodes", lambda: objects.write(0)[0] == 200, 60)
    objects.assert_none_lost()
