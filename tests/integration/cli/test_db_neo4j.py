# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db dump`, `import` and `tunnel`, and APOC, on a real Neo4j with the role's settings and start script."""

import http.server
import os
import re
import shlex
import subprocess
import threading

import neo4j
import pytest
import templates
from database_members import ADDRESS, DOWN, USER, Site, account, eventually
from plays import REPOSITORY

pytestmark = pytest.mark.servers

ADMIN = ("neo4j", "the-admins-password")
IMAGE = os.environ.get("NEO4J_TEST_IMAGE", "novacorrente-lab/neo4j:latest")
START = """
mkdir -p /tmp/tls/trusted && cp /live/tls/key /tmp/private.key && cp /live/tls/crt /tmp/tls/public.crt
NEO4J_CONF=/live HOME=/tmp exec bash /live/start.sh
"""
# The test's server has its certificate and its logs in other places than a member.
PLACES = {"server.directories.logs": "/tmp"}
for scope in ("bolt", "https"):
    PLACES[f"dbms.ssl.policy.{scope}.base_directory"] = "/tmp/tls"
    PLACES[f"dbms.ssl.policy.{scope}.private_key"] = "/tmp/private.key"
GRAPH = """
CREATE (:Person {name: 'João 🍞', born: date('1990-01-02'), home: point({x: 1, y: 2}), tags: ['a', 'b']})
  -[:KNOWS {since: datetime('2020-01-01T00:00:00[America/Sao_Paulo]')}]->(:Person {name: 'Ana', height: 1.0})
"""


def ask(statement, login=ADMIN, uri=f"bolt+ssc://{ADDRESS}", database="neo4j"):
    with neo4j.GraphDatabase.driver(uri, auth=login) as driver, driver.session(database=database) as session:
        return session.run(statement).values()


def content():
    people = ask("MATCH (a:Person) OPTIONAL MATCH (a)-[r]->(b) RETURN a{.*}, r{.*}, b.name ORDER BY a.name")
    return people, ask("SHOW CONSTRAINTS YIELD name")


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    found, fields = Site(tmp_path_factory.mktemp("neo4j")), account("shop", "neo4j")[1]
    settings = {"platform_address": ADDRESS, "neo4j_apoc": True, "neo4j_settings": PLACES}
    settings["neo4j_jvm_options"] = ["-XX:TieredStopAtLevel=1"]
    files = {
        "live/neo4j.conf": templates.render("neo4j", "config/neo4j.conf", **settings),
        "live/start.sh": (REPOSITORY / "roles/neo4j/templates/release/config/start.sh").read_text(),
        "live/private/initial_password": ADMIN[1],
    }
    with found.server("neo4j", START, files) as container:
        # It ends with the server.
        with subprocess.Popen(["docker", "logs", "--follow", container], stdout=subprocess.PIPE, text=True) as log:
            has_started = any("Started." in line for line in log.stdout)
            log.terminate()
        assert has_started, found.run("docker", "logs", container).stdout.decode()
        ask(f"CREATE USER `{fields['username']}` SET PASSWORD '{fields['password']}' CHANGE NOT REQUIRED")
        ask("CREATE CONSTRAINT names FOR (p:Person) REQUIRE p.name IS UNIQUE")
        ask(GRAPH)
        yield found


@pytest.fixture(scope="module")
def dump(site):
    """Is made under writes, each of which has two nodes. None may fail."""
    ended, written = threading.Event(), []

    def write():
        while not ended.wait(0.05):
            written.append(ask("CREATE (:Left), (:Right)"))

    writer = threading.Thread(target=write)
    writer.start()
    try:
        eventually(lambda: written)
        made = site.corrente("db", "dump", "shop", "neo4j").stdout
        assert writer.is_alive()
    finally:
        ended.set()
        writer.join()
    return made


def leftovers(site):
    return [*site.clients(), *(site.home / "srv/neo4j/data").glob(".[di]*")]


def load(site, *words, **options):
    done = site.corrente("db", "import", "shop", "neo4j", "--yes", *words, **options)
    return " ".join((done.stdout + done.stderr).decode().split())


def test_an_import_brings_the_dumped_graph_back_and_can_be_undone(site, dump):
    dumped = content()
    ask("DROP CONSTRAINT names")
    ask("MATCH (p:Person {name: 'Ana'}) DETACH DELETE p CREATE (:Person {name: 'Later'})")
    later = content()
    said = load(site, given=dump)
    assert content() == dumped != later and not leftovers(site)
    ((left, right),) = ask("RETURN COUNT { (:Left) }, COUNT { (:Right) }")
    assert left == right > 0
    load(site, "--host-file", re.search(r"--host-file ([\w/.-]+\.dump)", said)[1])
    assert content() == later


@pytest.mark.parametrize("kind", ["half", "text"])
def test_a_bad_dump_changes_nothing(site, dump, kind):
    before = content()
    said = load(site, given=dump[: len(dump) // 2] if kind == "half" else b"CREATE (n);", status=2)
    assert "neo4j-admin database dump" in said and "The data is as it was." in said
    assert content() == before and not leftovers(site)


@pytest.mark.parametrize(
    ("edition", "addresses", "cause"),
    [("enterprise", [ADDRESS], "Dumps and imports are for community"), ("community", [ADDRESS, DOWN], "outbox")],
)
def test_a_graph_that_has_several_members_is_not_replaced(site, dump, edition, addresses, cause):
    (site.home / "dump").write_bytes(dump)
    login = {"addresses": addresses, "options": {"edition": edition}}
    said = site.verb("db_stage", "shop", "neo4j", 1, login, path=str(site.home / "dump"), source="").stderr.decode()
    assert cause in said and not leftovers(site)


def test_the_printed_lines_of_a_tunnel_work_in_the_driver(site):
    with site.start("db", "tunnel", "shop", "neo4j") as process:
        try:
            lines = [shlex.split(process.stdout.readline().decode())[0] for _line in range(4)]
            given = dict(line.removeprefix("NEO4J_").split("=", 1) for line in lines)
            login = (given["USERNAME"], given["PASSWORD"])
            assert ask("RETURN 6 * 7", login, given["URI"], given["DATABASE"]) == [[42]]
        finally:
            process.terminate()


def test_apoc_works_also_where_it_needs_the_internals(site):
    assert ask("RETURN apoc.text.join(['a', 'b'], '-')") == [["a-b"]]
    assert "Person" in ask("CALL apoc.meta.schema()")[0][0]


def test_apoc_reaches_no_file_and_no_address(site):
    requests = []

    class Counter(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            requests.append(self.path)
            self.send_error(404)

    with http.server.HTTPServer((ADDRESS, 0), Counter) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        refused = {
            f"CALL apoc.load.json('http://{ADDRESS}:{server.server_port}/')": "blocked",
            "CALL apoc.load.json('file:///live/neo4j.conf')": "not enabled",
            "CALL apoc.export.json.all('/tmp/all.json')": "not enabled",
        }
        try:
            for statement, cause in refused.items():
                with pytest.raises(neo4j.exceptions.ClientError, match=cause):
                    ask(statement)
        finally:
            server.shutdown()
    assert requests == []


def test_an_image_without_apoc_is_refused(site):
    program, *words = templates.argument("neo4j", "release", "validate", neo4j_apoc=True)[0]["command"]
    run = ["docker", "run", "--rm", "--network=none", f"--user={USER}", f"--entrypoint={program}"]
    site.run(*run, IMAGE, *words)
    said = site.run(*run, "--tmpfs=/var/lib/neo4j/labs", IMAGE, *words, status=1).stderr
    assert b"neo4j_apoc is true, and the image has no APOC" in said
    assert templates.argument("neo4j", "release", "validate") == []
