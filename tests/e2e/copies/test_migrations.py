# SPDX-License-Identifier: GPL-3.0-or-later
"""test_release.yml tells kinds of migrations apart, and its copy can do no harm."""

import concurrent.futures

import pytest

from harness import outside_servers, support
from harness.copied_site import MAIL_PASSWORD, python, sql

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("production")]

MAIL_SERVER = """
import socket
server = socket.create_server(("", 25))
while True:
    with server.accept()[0] as client:
        client.sendall(b"220 mail\\r\\n")
"""
REACHES = """
import socket
def reaches(host, port):
    try:
        socket.create_connection((host, port), 2).close()
        return True
    except OSError:
        return False
"""


def test_a_harmless_migration_passes(site):
    result = site.test_release("feeds", before_deploy=sql("ALTER TABLE entries ADD COLUMN mood text"))
    assert result["findings"] == {}
    assert result["requests"] > 0 and result["after"]["answers"]["/share/seven"]["status"] == 200


def test_a_migration_that_fails_only_on_real_rows(site):
    result = site.test_release("feeds", before_deploy=sql("CREATE UNIQUE INDEX CONCURRENTLY ON entries (title)"))
    assert list(result["findings"]) == ["MIGRATION_FAILED"]
    assert "could not create unique index" in result["report"]


@pytest.mark.parametrize(
    ("statement", "kind"),
    [
        ("CREATE INDEX ON entries USING gin (to_tsvector('english', title))", "writes"),
        ("UPDATE entries SET starred = true WHERE id % 3 = 0", "writes to its changed rows"),
    ],
    ids=["index", "update"],
)
def test_a_migration_that_blocks_writes(site, statement, kind):
    result = site.test_release("feeds", before_deploy=sql(statement))
    assert list(result["findings"]) == ["LOCK_TOO_LONG"]
    assert result["lock"] | {"seconds": 0} == {"seconds": 0, "table": "entries", "kind": kind, "statement": statement}


def test_a_migration_that_drops_a_column_of_the_old_release(site):
    """The new release is the same program. A view in its search path lets it do without the column."""
    view = "CREATE SCHEMA v2; CREATE VIEW v2.entries AS SELECT *, '' AS comments_url FROM entries"
    migration = sql(f"ALTER TABLE entries DROP COLUMN comments_url; {view}")
    result = site.test_release("feeds", before_deploy=migration, env={"PGOPTIONS": "-c search_path=v2,public"})
    assert list(result["findings"]) == ["ROLLBACK_UNSAFE"]
    assert result["failed_requests"] > 0 and "GET /share/seven" in result["report"]


TRANSACTION = """
with documents.database.client.start_session() as session, session.start_transaction():
    documents.update_many({}, {'$set': {'seen': 1}}, session=session)
    time.sleep(4)
"""
RENAMED = ["sh", "-c", """sed 's/\\["notes"\\]$/["texts"]/' /app/notes.py | python"""]


@pytest.mark.parametrize(
    ("code", "command", "expected"),
    [
        ("documents.update_many({}, {'$set': {'seen': 1}}); ADD['s3']('third')", None, []),
        ("documents.create_index('title', unique=True)", None, ["MIGRATION_FAILED"]),
        (TRANSACTION, None, ["LOCK_TOO_LONG"]),
        ("documents.rename('texts')", RENAMED, ["ROLLBACK_UNSAFE"]),
        ("CLEAR['s3']()", None, ["ROLLBACK_UNSAFE", "RELEASE_FAILED"]),
    ],
    ids=["harmless", "real rows", "lock", "renamed", "objects removed"],
)
def test_migrations_of_documents_and_a_bucket(site, code, command, expected):
    assert list(site.test_release("notes", before_deploy=python(code), command=command)["findings"]) == expected


@pytest.fixture
def mail(site):
    address = f"{site.address.rpartition('.')[0]}.149"
    with outside_servers.container(address, 25, f"{support.LAB}/e2e-notes:1", "python", "-c", MAIL_SERVER):
        site.on_host("sh", "-c", f"printf '{address} mail.lab.test\\n{site.address} db.lab.test\\n' >> /etc/hosts")
        yield address


def test_a_copy_reaches_neither_production_nor_a_mail_server(site, mail):
    targets = [(site.address, 27017), (site.address, 6433), (site.address, 9000), (mail, 25)]
    site.in_production("notes", python(f"{REACHES}\nassert all(reaches(*each) for each in {targets})"))
    code = f"""{REACHES}
host = socket.gethostbyname(socket.gethostname()).rpartition('.')[0] + '.1'
assert not any(reaches(*each) for each in [*{targets}, ('mail.lab.test', 25), (host, 22), (host, 443)])
assert LIST['redis']() == [] and 'first' in LIST['mongodb']()
assert os.environ['MAIL_PASSWORD'] not in ('', {MAIL_PASSWORD!r})
assert os.readlink('/files/link') == 'one' and open('/files/one').read() == 'kept\\n'
open('/files/two', 'w').close()
"""
    assert site.test_release("notes", before_deploy=python(code))["findings"] == {}


def test_a_copy_gets_the_servers_and_secrets_that_are_listed(site, mail):
    code = f"""{REACHES}
assert socket.create_connection(('mail.lab.test', 25), 5).recv(3) == b'220' and not reaches({site.address!r}, 27017)
assert os.environ['MAIL_PASSWORD'] == {MAIL_PASSWORD!r}
"""
    copies = {"outgoing_unmasked": ["mail.lab.test:25"], "keep": ["MAIL_PASSWORD"]}
    assert site.test_release("notes", before_deploy=python(code), copies=copies)["findings"] == {}
    site.describe(notes={"copies": {"outgoing_unmasked": ["db.lab.test:27017"]}})
    status, shown = site.play("test_release", test_release_app="notes")
    assert status and "Accepted is a server outside the platform" in shown


def test_a_copy_that_does_not_fit_is_refused(site):
    site.describe(notes={"memory_mib": 900000})
    status, shown = site.play("test_release", test_release_app="notes")
    assert status and "MiB of memory on the backup host" in shown and not site.left()


def test_a_killed_test_leaves_nothing(site):
    site.describe(notes={"before_deploy": "sleep 600"})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        run = pool.submit(site.play, "test_release", test_release_app="notes")
        support.wait_for("the migration runs", lambda: site.on_host("docker", "ps", "-qf", "name=copy-test-notes-app-new"), 300, 3)
        site.on_host("systemctl", "kill", "--signal=KILL", "platform-backup-drill-copy-*")
        assert run.result()[0]
    support.wait_for("the copy is removed", lambda: not site.left(), 150, 3)


def test_the_drill_starts_the_applications(site):
    site.describe()
    site.on_host("platform-backup", "run")
    # The drill restores five stores, one after another and at a low priority.
    site.on_host("systemctl", "start", "platform-backup-drill.service", timeout=1200)
    report = site.on_host("cat", "/srv/platform/backup/reports/latest.md")
    for app in ("feeds", "notes", "graph"):
        assert f"{app} answers on the restored data" in report, report
    assert not site.left()
