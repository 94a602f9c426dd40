# SPDX-License-Identifier: GPL-3.0-or-later
"""A project from `init` on one host moves Gitea to a provider's PostgreSQL and S3, with the commands of the guide.

The tests are the steps of that move, and run in this order.
"""

from __future__ import annotations

import contextlib
import json
import re
import subprocess

import pytest
from authority import Authority
from plays import write_files
from s3_server import ACCESS_KEY, SECRET_KEY

from harness import app_images, gitea_stores, outside_servers, support, user_project
from harness.lab_hosts import docker

pytestmark = pytest.mark.long

HOST = "managed1"
PASSWORD = "Hunter2 @:/?#%41&+$x'\\{{é}}"
UPLOAD = "/api/packages/ana/generic/files/1"
GUIDE = (support.REPO / "docs/guides/managed-services.md").read_text()
RCLONE_CONFIG, COPY_BUCKET, COPY_DATABASE = re.findall(r"(?s)```(?:ini|sh)\n(.*?)```", re.sub(r"(?m)^ +", "", GUIDE))
APP_INI = """
[server]
DISABLE_SSH = true
[security]
INSTALL_LOCK = true
[oauth2]
JWT_SIGNING_ALGORITHM = HS256
[cron.update_checker]
ENABLED = false
[database]
DB_TYPE = postgres
HOST = ${postgresql.host}:${postgresql.port}
NAME = ${postgresql.database}
USER = ${postgresql.username}
PASSWD = `${postgresql.password}`
SSL_MODE = disable
[storage]
STORAGE_TYPE = minio
MINIO_ENDPOINT = ${s3.endpoint}
MINIO_ACCESS_KEY_ID = ${s3.access_key}
MINIO_SECRET_ACCESS_KEY = ${s3.secret_key}
MINIO_BUCKET = shop
MINIO_USE_SSL = true
"""


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def on_host(script, typed=""):
    command = ["docker", "exec", "-i", "--workdir=/root", f"{support.LAB}-{HOST}", "bash", "-ec", script]
    done = subprocess.run(command, input=typed, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Site:
    """The project and the servers around it. The provider and the old MinIO have a CA each."""

    def __init__(self, project, stack, folders):
        self.project, self.address = project, project.addresses[0]
        self.provider, self.old = Authority(folders.mktemp("provider")), Authority(folders.mktemp("old"))
        s3, self.database, self.minio = (f"{self.address.rpartition('.')[0]}.{last}" for last in (151, 152, 153))
        self.s3_url = f"https://{s3}:8333"
        stack.enter_context(outside_servers.s3(s3, self.provider))
        self.server = stack.enter_context(outside_servers.postgresql(self.database, self.provider.leaf(self.database)))
        self.old_server = stack.enter_context(outside_servers.minio(self.minio, self.old.leaf(self.minio)))

    def sql(self, statement, database="postgres"):
        return docker("exec", self.server, "psql", "-h", "/tmp", "-U", "postgres", "-At", "-c", statement, database).split()

    def play(self, *words):
        run = self.project.play(*words)
        assert "Hunter2" not in run.text and SECRET_KEY not in run.text
        return run

    def stop(self, tier):
        self.play("playbooks/stop.yml", "-e", f"stop_tier={tier}", "-e", "stop_confirm=platform-prod")

    def set_app(self, name, **keys):
        self.project.edit("group_vars/all/apps.yml", lambda file: file["platform_apps"].setdefault(name, {}).update(keys))

    def managed_database(self, name):
        return {
            "url": f"postgres://shop@{self.database}/{name}",
            "password": "{{ vault_database_password }}",
            "ca": re.search(r'`ca: "(.*?)"`', GUIDE)[1],
        }

    def curl(self, path, *options):
        trust = ["--cacert", str(self.project.ca_file()), "--resolve", f"{user_project.DOMAIN}:443:{self.address}"]
        login = ["--noproxy", "*", "--max-time", "60", "--user", "ana:a-long-Password-1"]
        return app_images.run("curl", "-fsS", *trust, *login, *options, f"https://{user_project.DOMAIN}{path}")

    def upload(self, name):
        self.curl(f"{UPLOAD}/{name}", "-X", "PUT", "-H", "Content-Type: application/octet-stream", "-d", f"text {name}")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with user_project.project("managed", 1, names={HOST: 150}) as project, contextlib.ExitStack() as stack:
        site = Site(project, stack, tmp_path_factory)
        ca = site.provider.file.read_text()
        # As if it were a public authority.
        on_host("tee provider-ca.pem > /usr/local/share/ca-certificates/provider.crt; update-ca-certificates", ca)
        project.machine.environment.update(PLATFORM_BACKUP_ACCESS_KEY=ACCESS_KEY, PLATFORM_BACKUP_SECRET_KEY=SECRET_KEY)
        answers = {"app": "shop", "port": 3000, "services": ["postgresql"], "backup_url": f"{site.s3_url}/copies"}
        project.init([site.address], "gitea:1.25", more=["miniflux"], **answers)
        vault = "inventories/prod/group_vars/all/provider.yml"
        secrets = f"vault_database_password: !unsafe {json.dumps(PASSWORD)}\nvault_s3_key: {SECRET_KEY}\n"
        write_files(project.machine.project, {vault: secrets, "provider-ca.pem": ca})
        project.run("ansible-vault", "encrypt", vault)
        keys = {"access_key": "platform-root", "secret_key": outside_servers.MINIO_PASSWORD}
        site.set_app(
            "shop",
            uses={"postgresql": {}, "s3": {"url": f"https://{site.minio}:9000", "ca": site.old.file.read_text(), **keys}},
            env={"SSL_CERT_FILE": "${s3.ca_file}"},
            files={"/etc/gitea.ini": APP_INI},
            # Gitea writes to its settings.
            command=["sh", "-c", "cat /etc/gitea.ini > /tmp/app.ini && exec gitea web --config /tmp/app.ini"],
            health="/api/healthz",
        )
        assert "BACKUP_SAME_HOST" not in site.play().text
        gitea_stores.Gitea(project).sign_up("ana")
        site.upload("before")
        yield site


def test_backups_reach_the_bucket_that_init_was_given(site):
    site.play("playbooks/backup.yml")
    on_host("systemctl start platform-backup-prune.service")
    state = json.loads(on_host("platform-backup status postgresql"))["postgresql"]
    assert (state["kept"], state["problem"], state["prune_problem"]) == (2, "", "")
    assert "The only backup" not in site.play("playbooks/status.yml").text
    without = site.play("playbooks/status.yml", "-e", '{"backup_extra_repositories": []}')
    assert "The only backup of postgresql is on node1" in without.text


def test_the_guide_moves_the_database_and_the_bucket(site):
    site.sql(f"CREATE USER shop PASSWORD $p${PASSWORD}$p$")
    site.sql("CREATE DATABASE shop OWNER shop")
    values = {"address of a MinIO host": site.minio, "minio_root_password": outside_servers.MINIO_PASSWORD}
    values.update(url=site.s3_url, region="us-east-1", access_key=ACCESS_KEY, secret_key=SECRET_KEY)
    on_host("cat > move.conf", re.sub(r"<(.*?)>", lambda name: values[name[1]], RCLONE_CONFIG))
    on_host("cat > old-ca.crt", site.old.file.read_text())
    copy_bucket = COPY_BUCKET.replace("/etc/platform-backup/ca.crt", "/root/old-ca.crt")
    on_host(copy_bucket)
    site.upload("meanwhile")
    site.stop("shop")
    on_host(copy_bucket)
    on_host(COPY_DATABASE.replace("db.example.org", site.database), PASSWORD + "\n")
    docker("stop", site.old_server)

    database = site.managed_database("shop")
    s3 = {"url": site.s3_url, "access_key": ACCESS_KEY, "secret_key": "{{ vault_s3_key }}", "ca": database["ca"]}
    site.set_app(
        "shop",
        uses={"postgresql": database, "s3": s3},
        env={"SSL_CERT_FILE": "${s3.ca_file}", "PGSSLROOTCERT": "${postgresql.ca_file}"},
        files={"/etc/gitea.ini": APP_INI.replace("SSL_MODE = disable", "SSL_MODE = verify-full")},
    )
    site.play("site.yml", "--diff", "-v", "-e", "leave_data=shop")
    site.upload("after")
    for name in ("before", "meanwhile", "after"):
        assert site.curl(f"{UPLOAD}/{name}") == f"text {name}"
    assert site.sql("SELECT name FROM package_file ORDER BY id", "shop") == ["before", "meanwhile", "after"]


def test_without_the_tier_a_program_that_knows_only_a_url_runs(site):
    site.stop("postgresql")
    site.project.edit("hosts.yml", lambda file: file["all"]["children"].pop("postgresql"))
    site.sql("CREATE DATABASE feeds OWNER shop")
    site.set_app(
        "feeds",
        image="{{ platform_images.miniflux }}",
        hosts="app",
        uses={"postgresql": site.managed_database("feeds")},
        env={"DATABASE_URL": "${postgresql.url}"},
        before_deploy="miniflux -migrate",
    )
    site.play("site.yml", "--diff", "-v")
    assert site.sql("SELECT count(*) FROM schema_version", "feeds") == ["1"]
    assert site.curl(f"{UPLOAD}/before") == "text before"
    assert "Hunter2" not in on_host("docker inspect $(docker ps --all --quiet); journalctl --no-pager")
    assert site.play().changed() == {}
