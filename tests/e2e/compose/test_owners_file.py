# SPDX-License-Identifier: GPL-3.0-or-later
"""The Compose file of Nova Corrente's deployment guide on one host of 4 GiB, with the images of examples/pipeline.

The file is section 2.1 of the guide, with the service that its section 3.2 adds. Nothing edits the imported entries.
"""

import json
import secrets
import shutil

import pytest
from plays import write_files
from playwright.sync_api import sync_playwright

from harness import lab_images, support, user_project
from harness.compose_site import Imported
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long
HOSTS = {"owner1": 235}
# What the kernel leaves of 4 GiB.
MEMORY_MIB = 3900
BACKEND, PASSWORD = f"backend.{DOMAIN}", "Kq7-of-the-dashboard-2Zx9"
COMPOSE = support.REPO / "tests/standins/compose_files/owner/compose.yaml"
TABLES = support.REPO / "examples/pipeline/source/pipeline/sources.example.yml"
SCHEDULER = """
  scheduler:
    build: ./scripts
    command: python scheduler.py
    environment:
      MINIO_ENDPOINT: minio:9000
      MINIO_ACCESS_KEY: minioadmin
      MINIO_SECRET_KEY: minioadmin
    volumes:
      - ./data:/data
    depends_on:
      - minio
    restart: unless-stopped
"""
CODE = {
    # The guide has CORS_ORIGINS in backend/.env.production, which is copied into its image.
    "backend/Dockerfile": f"FROM {support.LAB}/api:latest\nENV CORS_ORIGINS=https://{DOMAIN}\n",
    "frontend/Dockerfile": f"FROM {support.LAB}/frontend:latest\nEXPOSE 3000\n",
    "scripts/Dockerfile": f"""FROM {support.LAB}/pipeline:latest
COPY scheduler.py /app/
COPY sources.yml /etc/pipeline/
COPY sources /sources
ENTRYPOINT []
""",
    "scripts/scheduler.py": 'from pipeline.__main__ import main\n\nraise SystemExit(main(["standalone"]))\n',
}
CLIENT = """import hashlib, os, minio
s3 = minio.Minio(*(os.environ[f"MINIO_{name}"] for name in ("ENDPOINT", "ACCESS_KEY", "SECRET_KEY")), secure=False)
"""
LIST = """for bucket in s3.list_buckets():
    for item in s3.list_objects(bucket.name, recursive=True):
        digest = hashlib.sha256(s3.get_object(bucket.name, item.object_name).data).hexdigest()
        print(f"{bucket.name}/{item.object_name}", digest)
"""
DELETE = """for bucket in ("bronze", "silver", "gold"):
    for item in s3.list_objects(bucket, recursive=True):
        s3.remove_object(bucket, item.object_name)
s3.remove_bucket("gold")
os.remove("/data/note")
"""


def record_memory(inventory):
    """A container shows the memory of its machine."""
    inventory["all"]["hosts"]["node1"]["platform_host_memory_mib"] = MEMORY_MIB


class Owner(Imported):
    def init(self):
        lab_images.build("api", "frontend", "pipeline")
        compose = COMPOSE.read_text().replace("\nvolumes:", f"{SCHEDULER}\nvolumes:")
        write_files(self.directory, {**CODE, "docker-compose.yml": compose, "scripts/sources.yml": TABLES.read_text()})
        sources = self.directory / "scripts/sources"
        shutil.copytree(support.REPO / "examples/pipeline/tables", sources)
        self.machine.commit(self.directory)
        write_files(self.machine.home, {"answers.yml": {"init_sources": user_project.sources("minio", "redis")}})
        where = (f"--hosts=operator@{self.site.address}", f"--domain={DOMAIN}", "--compose=docker-compose.yml")
        self.corrente("init", *where, f"--answers={self.machine.home}/answers.yml")
        self.project.edit("hosts.yml", record_memory)
        for name, value in {"SECRET_KEY": secrets.token_hex(32), "API_ADMIN_PASSWORD": PASSWORD}.items():
            self.corrente("secrets", "set", name, "--app", "backend", given=value.encode())

    def python(self, program, app="scheduler"):
        return self.corrente("exec", app, "--", "python", "-c", CLIENT + program).stdout.decode()

    def months(self):
        """The rows of a gold table, as a visitor gets them. The edge does not exempt this client from its limits."""
        login, headers = json.dumps({"username": "admin", "password": PASSWORD}), {"Content-Type": "application/json"}
        token = self.site.ask("/api/v1/auth/token", BACKEND, "POST", login, headers).json()["access_token"]
        path = "/api/v1/tables/weather_monthly?order_by=month"
        return self.site.ask(path, BACKEND, headers={"Authorization": f"Bearer {token}"}).json()["rows"]


@pytest.fixture(scope="module")
def owner():
    with user_project.project("owner", 1, "", HOSTS, resumable=True) as project:
        made = Owner(project, HOSTS)
        if not project.inventory().exists():
            made.init()
        made.deploy()
        yield made


def test_the_pipeline_fills_gold(owner):
    owner.corrente("run", "scheduler", "--", "python3", "-m", "pipeline", "run")
    days = len((owner.directory / "scripts/sources/seattle-weather.csv").read_text().splitlines()) - 1
    assert sum(row["days"] for row in owner.months()) == days


def test_a_browser_draws_a_table_of_the_backend(owner):
    rules = f"--host-resolver-rules=MAP *{DOMAIN} {owner.site.address}, MAP * ~NOTFOUND"
    options = ["--no-sandbox", "--no-proxy-server", "--ignore-certificate-errors", rules]
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=options).new_page()
        page.goto(f"https://{DOMAIN}/")
        page.get_by_label("User name").fill("admin")
        page.get_by_label("Password").fill(PASSWORD)
        page.get_by_label("Password").press("Enter")
        assert int(page.get_by_test_id("chart").get_attribute("data-points")) > 1


def test_the_buckets_and_the_shared_directory_are_restored(owner):
    owner.python("open('/data/note', 'w').write('kept')")
    objects, months = owner.python(LIST), owner.months()
    assert {line.partition("/")[0] for line in objects.splitlines()} == {"bronze", "silver", "gold"}
    moment = owner.back_up()
    owner.corrente("playbook", "restore_drill")
    owner.python(DELETE)
    assert owner.python(LIST) == ""
    owner.corrente("restore", "minio", "volumes", "--to", moment, "--yes")
    assert (owner.python(LIST), owner.months()) == (objects, months)
    assert owner.python("print(open('/data/note').read())", "backend") == "kept\n"


def test_all_of_it_stays_within_the_memory(owner):
    containers = json.loads(owner.site.on_host(support.INSPECT))
    limits = [each["HostConfig"]["Memory"] >> 20 for each in containers]
    print(sum(limits), "MiB:", owner.site.on_host("docker stats --no-stream --format '{{.Name}} {{.MemUsage}}'"))
    assert all(limits) and sum(limits) < MEMORY_MIB
    assert not [each["Name"] for each in containers if each["State"]["OOMKilled"] or each["RestartCount"]]
    owner.corrente("status")
