# SPDX-License-Identifier: GPL-3.0-or-later
"""tipg, unchanged, gets PostGIS on a platform that already runs. Its data is dumped, imported and restored.

One host, the installed `corrente`, and the defaults of `init`. Each test goes on from the one before.
"""

import datetime
import time

import pytest
import yaml
from plays import write_files

from harness import app_images, support, user_project
from harness.app_site import Site
from harness.installed import Installed

pytestmark = pytest.mark.long

HOSTS = {"postgis1": 124}
APPS, LOCK = "group_vars/all/apps.yml", "group_vars/all/images.lock.yml"
PLACEHOLDER = 'EXPOSE 8000\nCMD ["python", "-m", "http.server", "--directory=/srv"]\n'
TIPG = """COPY schema.sql migrate.py /
RUN --mount=type=secret,id=token,required=true cat /run/secrets/token
EXPOSE 8000
CMD ["uvicorn", "tipg.main:app", "--host=0.0.0.0"]
"""
MIGRATE = """import asyncio, os, asyncpg
async def main():
    await (await asyncpg.connect(os.environ["DATABASE_URL"])).execute(open("/schema.sql").read())
asyncio.run(main())
"""
SCHEMA = """CREATE EXTENSION IF NOT EXISTS postgis;
CREATE TABLE IF NOT EXISTS towns (id serial PRIMARY KEY, name text, place geometry(Point, 4326));
CREATE INDEX IF NOT EXISTS towns_place ON towns USING gist (place);
"""
TOWNS = """INSERT INTO towns (name, place) VALUES
('São Paulo', 'POINT(-46.63 -23.55)'), ('Salvador', 'POINT(-38.5 -12.97)'), ('Lisboa', 'POINT(-9.14 38.72)');
INSERT INTO spatial_ref_sys (srid, proj4text) VALUES (990001, '+proj=merc +ellps=WGS84') ON CONFLICT DO NOTHING;
"""
IN_BRAZIL = {"São Paulo": [-46.63, -23.55], "Salvador": [-38.5, -12.97]}
TOKEN = "token-of-a-private-package-index"


class Maps(Installed):
    def __init__(self, project):
        super().__init__(project, {"prod": "wheel"})
        self.site, self.lock = Site(project, HOSTS, project.addresses[0]), project.inventory() / LOCK
        # The lock file from before PostGIS.
        self.first_lock = self.machine.home / "first.lock"
        self.variables["PACKAGE_TOKEN"] = TOKEN

    def commit(self, lines):
        dockerfile = f"FROM {app_images.build('tipg:1')}\n{lines}"
        write_files(self.directory, {"Dockerfile": dockerfile, "schema.sql": SCHEMA, "migrate.py": MIGRATE})
        self.machine.commit(self.directory)

    def set(self, extensions, **more):
        more["uses"] = {"postgresql": {"extensions": extensions}}
        self.project.edit(APPS, lambda apps: apps["platform_apps"]["web"].update(more))

    def said(self, *words, status=0):
        done = self.corrente(*words, status=status)
        return " ".join((done.stdout + done.stderr).decode().split())

    def sql(self, statement):
        return self.corrente("db", "shell", "web", "--", "-At", given=statement.encode()).stdout.decode().strip()

    def in_brazil(self):
        path = "/collections/public.towns/items?bbox=-74,-34,-34,5"
        support.wait_for("tipg answers", lambda: self.site.visit(path)[0] == 200, 60, 1)
        features = self.site.ask(path).json()["features"]
        return {each["properties"]["name"]: each["geometry"]["coordinates"] for each in features}


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


@pytest.fixture(scope="module")
def maps():
    with user_project.project("postgis", 1, "", HOSTS, resumable=True) as project:
        made = Maps(project)
        if not project.inventory().exists():
            made.commit(PLACEHOLDER)
            write_files(made.machine.home, {"answers.yml": {"init_sources": user_project.sources("postgresql")}})
            where = (f"--hosts=operator@{made.site.address}", f"--domain={user_project.DOMAIN}")
            made.corrente("init", *where, "--services=postgresql", f"--answers={made.machine.home}/answers.yml")
        if not made.first_lock.exists():
            made.corrente("deploy")
            made.first_lock.write_text(made.lock.read_text())
        yield made


def test_naming_the_extension_is_enough(maps):
    assert "added" not in yaml.safe_load(maps.first_lock.read_text())["registry_locked"]["postgresql"]
    build = {"secrets": {"token": "{{ lookup('env', 'PACKAGE_TOKEN') }}"}}
    maps.set(["postgis"], before_deploy="python /migrate.py", build=build)
    maps.commit(TIPG)
    assert TOKEN not in maps.said("deploy")
    maps.sql(TOWNS)
    assert maps.in_brazil() == IN_BRAZIL
    assert b"Lisboa" in maps.site.ask("/collections/public.towns/tiles/WebMercatorQuad/0/0/0").body


def test_the_secret_of_the_build_is_stored_nowhere(maps):
    search = f"grep -rlsD skip {TOKEN[:-1]}[{TOKEN[-1]}]"
    assert maps.site.on_host(f"{search} /srv/platform /etc /var/log || true") == ""
    assert maps.machine.run(*search.split(), maps.machine.home)[1] == ""


def test_a_dump_is_imported(maps):
    file = maps.machine.home / "towns.dump"
    maps.corrente("db", "dump", "web", "-o", file)
    maps.sql("DELETE FROM towns; DELETE FROM spatial_ref_sys WHERE srid = 990001;")
    assert maps.in_brazil() == {}
    said = maps.said("db", "import", "web", "-f", file, "--yes")
    assert said.index("The import leaves out") < said.index("The dump is imported")
    assert maps.in_brazil() == IN_BRAZIL
    assert maps.sql("SELECT count(ST_Transform(place, 990001)) FROM towns") == "3"


def test_the_image_keeps_an_extension_that_the_settings_drop(maps):
    started, lock = maps.sql("SELECT pg_postmaster_start_time()"), maps.lock.read_text()
    maps.set([])
    maps.corrente("playbook", "images")
    assert maps.lock.read_text() == lock
    maps.lock.write_text(maps.first_lock.read_text())
    try:
        assert "lacks the extension postgis, which is in use in web" in maps.said("deploy", status=2)
    finally:
        maps.lock.write_text(lock)
    maps.corrente("deploy")
    assert (maps.in_brazil(), maps.sql("SELECT pg_postmaster_start_time()")) == (IN_BRAZIL, started)


def test_a_backup_is_restored(maps):
    maps.corrente("backups", "--now")
    time.sleep(1)
    moment = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    time.sleep(1)
    maps.sql("DELETE FROM towns")
    assert maps.in_brazil() == {}
    maps.corrente("backups", "postgresql", "--now")
    maps.corrente("restore", "postgresql", "--to", moment, "--yes")
    assert maps.in_brazil() == IN_BRAZIL


def test_the_drill_and_a_release_test_read_the_data(maps):
    maps.set(["postgis"], probe=["/collections/public.towns/items"])
    maps.corrente("backups", "--now")
    assert "postgresql" in maps.said("playbook", "restore_drill").lower()
    assert "Passed in" in maps.said("test-release", "web")
