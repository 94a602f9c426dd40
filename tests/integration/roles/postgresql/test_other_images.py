# SPDX-License-Identifier: GPL-3.0-or-later
"""A real member and its backups meet an image that lacks an extension, and another processor architecture."""

import postgresql_extended
import postgresql_servers as servers
import pytest
from postgresql_backups import ask, cluster, restoring
from postgresql_servers import hook

from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql.extensions import PACKAGED

pytestmark = [pytest.mark.servers, pytest.mark.rare, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(servers, "IMAGE", postgresql_extended.image())
        with cluster(tmp_path_factory.mktemp("postgresql"), members=1) as found:
            yield found


@pytest.mark.parametrize(
    ("version", "way"),
    [("PostgreSQL 17.6 on s390x-ibm-linux-gnu", "another processor architecture"), ("unknown", "physically")],
)
def test_trigram_indexes_are_built_again_unless_the_architecture_is_the_same(platform, backups, version, way):
    """The backup asks the database `ledger` for version(), so a function there can answer for another machine."""
    url, file = platform.url("session"), "SELECT pg_relation_filepath('names_name_idx')"
    ask(url, "DROP TABLE IF EXISTS names", "CREATE TABLE names AS SELECT 'Conceição' AS name")
    before = ask(url, "CREATE INDEX ON names USING gin (name gin_trgm_ops)", file)
    platform.sql("ALTER DATABASE ledger SET search_path = public, pg_catalog")
    platform.sql(f"CREATE FUNCTION public.version() RETURNS text RETURN '{version}'", "ledger")
    backups.back_up()
    notes = backups.restore()["notes"]
    platform.sql("DROP FUNCTION public.version", "ledger")
    assert way in notes[0] and ask(url, file) != before
    assert ask(url, "SET enable_seqscan = off", "SELECT name FROM names WHERE name LIKE '%ição%'") == [("Conceição",)]


def test_no_member_and_no_restore_takes_an_image_without_the_extensions(platform, backups, monkeypatch):
    account = {"name": "maps", "password": "password of maps", "database": "maps", "extensions": list(PACKAGED)}
    platform.variables.update(postgresql_accounts=[account], registry_locked={"postgresql": {"added": PACKAGED}})
    platform.converge()
    assert platform.sql("SHOW shared_preload_libraries") == [("pg_stat_statements,pgaudit",)]
    platform.sql("CREATE TABLE places AS SELECT ST_Point(1, 2) AS place", "maps")
    backups.config["libraries"] = "pg_stat_statements,pgaudit"
    backups.back_up()
    platform.sql("DELETE FROM places", "maps")
    backups.restore(None, "--only=maps")
    assert platform.sql("SELECT ST_AsText(place) FROM places", "maps") == [("POINT(1 2)",)]

    backups.config.update(image=postgresql_extended.BASE, libraries="")
    assert "rum, semver, which the image lacks" in backups.refusal(*restoring())
    monkeypatch.setattr(servers, "IMAGE", postgresql_extended.BASE)
    accounts = [{**account, "extensions": ["postgiss"]}, {"name": "old", "state": "absent", "extensions": ["gone"]}]
    platform.variables.update(postgresql_image=servers.IMAGE, postgresql_accounts=accounts, registry_locked={})
    shown = platform.play(("pg1", [hook("main")]), succeeds=False)
    assert "postgis, which is in use in maps" in shown and "postgiss, which the inventory asks for" in shown
    assert "extension gone" not in shown
