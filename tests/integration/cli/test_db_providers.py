# SPDX-License-Identifier: GPL-3.0-or-later
"""Dumps with extensions, row security, and what Heroku, RDS and Supabase add, against a real PostgreSQL.

A superuser creates the providers' objects, and pg_dump writes them. Extensions that Debian lacks are added as text.
"""

import gzip

import postgresql_extended
import pytest
from database_members import Site
from postgresql_member import FILES, START, add_accounts, sql

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.extensions import creation
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql.extensions import BUILT_IN, PACKAGED

pytestmark = [pytest.mark.servers, pytest.mark.rare]

HEROKU = """
CREATE SCHEMA _heroku; CREATE SCHEMA heroku_ext;
CREATE EXTENSION pg_stat_statements SCHEMA heroku_ext; CREATE EXTENSION citext SCHEMA heroku_ext;
CREATE EXTENSION vector SCHEMA heroku_ext;
CREATE FUNCTION _heroku.create_ext() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER AS 'BEGIN END';
CREATE EVENT TRIGGER log_create_ext ON ddl_command_end EXECUTE FUNCTION _heroku.create_ext();
ALTER EVENT TRIGGER log_create_ext ENABLE ALWAYS; COMMENT ON EVENT TRIGGER log_create_ext IS 'a';
CREATE TABLE item AS SELECT 'Café'::heroku_ext.citext AS name, '[3,4]'::heroku_ext.vector AS embedding;
"""
RDS = """
CREATE TABLE item AS SELECT 1 AS id; CREATE PUBLICATION own FOR TABLE item;
CREATE PUBLICATION dms FOR ALL TABLES; COMMENT ON PUBLICATION dms IS 'a';
CREATE PUBLICATION wide FOR TABLES IN SCHEMA public;
CREATE SUBSCRIPTION feed CONNECTION 'password=s3cr3t' PUBLICATION p WITH (connect = false, slot_name = NONE);
"""
SUPABASE = """
CREATE ROLE anon; CREATE ROLE authenticated; CREATE SCHEMA auth; CREATE SCHEMA extensions; CREATE SCHEMA realtime;
CREATE SCHEMA vault; CREATE SCHEMA supabase_functions; CREATE EXTENSION "uuid-ossp" SCHEMA extensions;
CREATE TABLE auth.users (id uuid PRIMARY KEY DEFAULT extensions.uuid_generate_v4());
INSERT INTO auth.users DEFAULT VALUES;
CREATE TABLE vault.own (id int GENERATED ALWAYS AS IDENTITY); INSERT INTO vault.own DEFAULT VALUES;
CREATE TABLE item (author uuid REFERENCES auth.users); INSERT INTO item TABLE auth.users;
ALTER TABLE item ENABLE ROW LEVEL SECURITY; CREATE POLICY everyone ON item FOR SELECT USING (true);
CREATE POLICY "Users; TO x" ON item TO anon, authenticated USING (true); COMMENT ON POLICY "Users; TO x" ON item IS 'a';
CREATE POLICY mixed ON item AS RESTRICTIVE FOR DELETE TO anon, owner_blog USING (false);
CREATE FUNCTION realtime.list_changes() RETURNS int LANGUAGE sql SET log_min_messages TO 'fatal' AS 'SELECT 1';
CREATE FUNCTION supabase_functions.http_request() RETURNS trigger LANGUAGE plpgsql
  AS 'BEGIN PERFORM net.http_post(); END';
CREATE TRIGGER hook AFTER INSERT ON item FOR EACH ROW EXECUTE FUNCTION supabase_functions.http_request('s3cr3t');
CREATE PUBLICATION supabase_realtime;
"""
VAULT = b"""CREATE EXTENSION IF NOT EXISTS supabase_vault WITH SCHEMA vault;
CREATE VIEW vault.decrypted_secrets AS SELECT id FROM vault.secrets;
COPY vault.secrets (id) FROM stdin;
s3cr3t';
\\.
"""
TENANTS = """
CREATE TABLE item (id int PRIMARY KEY, parent int REFERENCES item); INSERT INTO item VALUES (1, 1), (2, 1);
CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM item; CREATE POLICY first ON item USING (id = 1);
ALTER TABLE item ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
"""
MAPS = """
INSERT INTO spatial_ref_sys (srid, proj4text) VALUES (990001, '+proj=merc +ellps=WGS84');
CREATE TABLE item AS SELECT ST_Point(1, 0, 4326) AS place; CREATE INDEX ON item USING gist (place);
"""
METRES = "SELECT ST_X(ST_Transform(place, 990001))::int FROM item"


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    site, script = Site(tmp_path_factory.mktemp("providers")), f"{START.rstrip()} --shared_preload_libraries=pgaudit"
    with site.server("postgresql", script, FILES, postgresql_extended.image()) as site.container:
        add_accounts()
        yield site


@pytest.fixture
def site(server):
    """`shop` is the provider's database, and `blog` the platform's."""
    for name in ("shop", "blog"):
        sql(f"DROP DATABASE {name} WITH (FORCE)")
        sql(f"CREATE DATABASE {name} OWNER owner_{name}")
    return server


def dumped(site, program, *options):
    return site.run("docker", "exec", site.container, program, "-h/tmp", "-Umember", *options).stdout


def with_text(dump, text):
    return dump.replace(b"SET default_tablespace", text + b"\nSET default_tablespace", 1)


def imported(site, dump):
    """Returns what was listed as left out."""
    (site.home / "dump").write_bytes(dump)
    listed = site.verb("db_inspect", "blog", "postgresql", path=str(site.home / "dump")).stdout.decode()
    site.load("blog", "postgresql", dump)
    assert "s3cr3t" not in listed
    return [line.partition(": ")[0].replace('\\"', "") for line in listed.split("\\n- ")[2:]]


def ask(statement):
    return sql(statement, "blog", as_app=True)


@pytest.mark.parametrize("form", ["-Fc", "-Ft"])
def test_heroku(site, form):
    sql(HEROKU, "shop")
    sql(creation("vector"), "blog")
    left_out = imported(site, dumped(site, "pg_dump", form, "shop"))
    assert left_out == ["extension pg_stat_statements", "event trigger log_create_ext"]
    assert ask("SELECT embedding <-> '[0,0]' FROM item WHERE name = 'CAFé'") == [(5,)]


def test_rds_and_a_dry_run(site):
    sql(RDS, "shop")
    dump = with_text(dumped(site, "pg_dump", "shop"), b"CREATE EXTENSION IF NOT EXISTS aws_s3 WITH SCHEMA public;")
    sql("DROP SUBSCRIPTION feed", "shop")
    said = site.corrente("db", "import", "blog", "postgresql", "--dry-run", given=dump).stdout
    assert b"\n- publication dms: it needs a superuser\n" in said and ask("SELECT to_regclass('item')") == [(None,)]
    expected = ["extension aws_s3", "publication dms", "schema public in publication wide", "subscription feed"]
    assert imported(site, dump) == expected
    assert ask("SELECT id, pubname FROM item, pg_publication_tables") == [(1, "own")]


@pytest.mark.parametrize("command", ["pg_dump --quote-all-identifiers shop", "pg_dumpall", "pg_dumpall --clean"])
def test_supabase(site, command):
    sql(SUPABASE, "shop")
    dump = with_text(dumped(site, *command.split()), VAULT)
    sql("DROP OWNED BY anon, authenticated; DROP ROLE anon, authenticated", "shop")
    assert imported(site, gzip.compress(dump)) == [
        "setting log_min_messages of function realtime.list_changes",
        "extension supabase_vault, with its rows and the views in vault",
        "trigger hook on public.item",
        "policy Users; TO x on public.item",
        "anon in policy mixed on public.item",
    ]
    policies = ask("SELECT policyname, roles FROM pg_policies ORDER BY 1")
    assert policies == [("everyone", ["public"]), ("mixed", ["owner_blog"])]
    assert ask("INSERT INTO item TABLE auth.users; SELECT count(uuid_generate_v4()) FROM item") == [(2,)]
    assert ask("INSERT INTO vault.own DEFAULT VALUES; TABLE vault.own") == [(1,), (2,)]


def test_forced_row_security_hides_no_row_from_a_dump_and_stays(site):
    ask(TENANTS)
    site.load("blog", "postgresql", site.verb("db_dump", "blog", "postgresql", plain=False).stdout)
    assert (ask("SELECT id, count FROM item, total"), sql("SELECT count(*) FROM item", "blog")) == ([(1, 2)], [(2,)])


@pytest.mark.parametrize("form", ["-Fc", "--inserts"])
def test_postgis_from_another_schema_and_with_a_row_that_this_one_has(site, form):
    sql(f"""CREATE SCHEMA "G; s"; SET search_path = public, "G; s"; CREATE EXTENSION postgis SCHEMA "G; s"; {MAPS}
        UPDATE pg_extension SET extcondition = '{{"WHERE srid IN (4326, 990001)"}}' WHERE extname = 'postgis'
        """, "shop")  # fmt: skip
    dump = dumped(site, "pg_dump", form, "shop")
    assert b"lacks: ['postgis']" in site.load("blog", "postgresql", dump, status=1).stderr
    sql(creation("postgis_sfcgal"), "blog")
    assert imported(site, dump) == []
    sql(creation("postgis_raster"), "blog")
    assert ask(METRES) == [(111319,)]


def test_every_known_extension_is_created_dumped_and_imported(site):
    assert {name for (name,) in sql("SELECT name FROM pg_available_extensions")} >= {*BUILT_IN, *PACKAGED}
    for name in PACKAGED:
        sql(creation(name), "blog")
    ask(f"{MAPS} SELECT topology.CreateTopology('roads', 4326)")
    assert imported(site, site.verb("db_dump", "blog", "postgresql", plain=False).stdout) == []
    assert (ask(METRES), ask("SELECT name FROM topology.topology")) == ([(111319,)], [("roads",)])
    assert {name for (name,) in ask("SELECT extname FROM pg_extension")} >= set(PACKAGED)
