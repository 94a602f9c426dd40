# SPDX-License-Identifier: GPL-3.0-or-later
"""All forms of `status` and `doctor` give one verdict, and the command that they advise leads back to health."""

import concurrent.futures
import contextlib
import json
import re

import pytest
from plays import write_files

from harness import support

pytestmark = pytest.mark.long

FORMS = ("status", "status --full", "doctor")
STATE = "/srv/platform/backup/sets/redis.json"
# It answers 500 without its table, and does not start with another licence than that of production.
PROGRAM = """import http.server, os, sys
import psycopg2


def sql(statement):
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(statement)
    finally:
        connection.close()


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            sql("SELECT * FROM items")
            self.send_response(200)
        except psycopg2.Error:
            self.send_response(500)
        self.send_header("Content-Length", "0")
        self.end_headers()


if sys.argv[1:]:
    sql("CREATE TABLE IF NOT EXISTS items ()")
elif not os.environ.get("LICENCE", "licensed").startswith("licensed"):
    sys.exit("The licence is wrong.")
else:
    http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
"""


def prepare(notes):
    dockerfile = f'FROM {notes.base}\nCOPY catalog.py /app/\nCMD ["python", "catalog.py"]\n'
    write_files(notes.directory, {"catalog/Dockerfile": dockerfile, "catalog/catalog.py": PROGRAM})
    notes.corrente("secrets", "set", "vault_licence", given=b"licensed-to-the-lab")

    def add(apps):
        for name, more in {"catalog": {}, "licensed": {"secrets": {"LICENCE": "{{ vault_licence }}"}}}.items():
            entry = {"build": "catalog", "hosts": "app", "port": 8000, "routes": [f"/{name}/"], "stop_seconds": 1}
            entry.update(uses=["postgresql"], env={"DATABASE_URL": "${postgresql.url}"})
            apps[name] = {**entry, "before_deploy": "python catalog.py migrate", **more}

    notes.edit(add)


def assert_verdict(notes, cause, option="--json"):
    """Each form fails and names the cause, or succeeds if there is none. Returns the output of `status`."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        runs = list(pool.map(lambda form: notes.corrente(*f"{form} {option}".split(), status=None), FORMS))
    for form, done in zip(FORMS, runs, strict=True):
        shown = (done.stdout + done.stderr).decode()
        print(
            f"corrente {form} {option}: status {done.returncode}",
            *re.findall(f".*{cause or 'is healthy'}.*", shown)[:1],
        )
        assert done.returncode == bool(cause) and re.search(cause, shown), f"{form}: {shown[-4000:]}"
        assert "message_type" not in shown and not (cause and "Everything is healthy" in shown), shown[-4000:]
        assert not option or json.loads(done.stdout)["ok"] == (not cause)
    return (runs[0].stdout + runs[0].stderr).decode()


def follow_advice(notes, shown):
    notes.type(re.search(r"`(corrente .*?)`", shown)[1])
    notes.corrente("status")


@contextlib.contextmanager
def backups_replaced_by(notes, program):
    """The timers go on, and their services run this program."""
    folders = [f"/run/systemd/system/platform-backup{name}.service.d" for name in ("@", "-together")]
    for folder in folders:
        notes.site.on_host(
            f"mkdir -p {folder}; printf '[Service]\\nExecStart=\\nExecStart={program}\\n' >{folder}/z.conf"
        )
    notes.site.on_host("systemctl daemon-reload")
    running = "systemctl list-units --no-legend --state=activating 'platform-backup@*' 'platform-backup-together*'"
    support.wait_for("the end of running backups", lambda: not notes.site.on_host(running).strip(), 180)
    try:
        yield
    finally:
        notes.site.on_host(f"rm -r {' '.join(folders)} && systemctl daemon-reload")


def test_a_platform_without_a_drill_is_healthy(notes):
    notes.corrente("backups", "--now")
    assert_verdict(notes, "", option="")


def test_a_repository_that_is_down(notes):
    cause = r"The repository rest:\S+ does not answer: connection refused"
    with backups_replaced_by(notes, "/bin/true"):
        notes.site.on_host("systemctl stop restic-rest-server")
        try:
            shown = notes.refused("backups", "--now")
            print(shown)
            assert re.search(cause, shown) and "SSH" not in shown and "message_type" not in shown, shown
            shown = assert_verdict(notes, f"The backup of redis fails: GONE: {cause}", option="")
        finally:
            notes.site.on_host("systemctl start restic-rest-server")
    print(shown)
    follow_advice(notes, shown)


def test_a_run_that_was_killed_is_forgotten_after_a_newer_backup(notes):
    with backups_replaced_by(notes, "/bin/false"):
        notes.site.on_host("! systemctl start platform-backup@redis")
        assert "The backup of redis fails: see `journalctl" in notes.refused("status")
    notes.site.on_host("platform-backup run")
    notes.corrente("status")


def test_an_overdue_backup(notes):
    with backups_replaced_by(notes, "/bin/true"):
        point = json.loads(notes.site.on_host(f"cat {STATE}"))["recovery_point"]
        notes.site.on_host(f"""sed -i 's/"recovery_point": [0-9.]*/"recovery_point": {point - 7200}/' {STATE}""")
        shown = assert_verdict(notes, "The backup of redis is overdue")
    follow_advice(notes, shown)


def test_a_drill_fails_on_data_that_an_application_cannot_use(notes):
    def rename(old, new):
        notes.corrente("db", "shell", "catalog", "postgresql", given=f"ALTER TABLE {old} RENAME TO {new};".encode())

    rename("items", "lost")
    moment = notes.moment()
    rename("lost", "items")
    notes.corrente("backups", "postgresql", "--now")
    cause = "catalog does not work on the restored data: GET /catalog/: status 500"
    shown = notes.refused("playbook", "restore_drill", "-e", f"restore_to={moment}")
    print(shown)
    assert cause in shown and shown.count("does not work") == shown.count(cause), shown
    follow_advice(notes, assert_verdict(notes, f"The drill of .* has failed: {cause}"))
    report = notes.site.on_host("cat /srv/platform/backup/reports/latest.md")
    print(report)
    assert "catalog answers on the restored data" in report
    assert "licensed was not checked, because its copy did not start" in report


def test_a_stopped_member(notes):
    notes.site.on_host("docker ps --quiet --filter label=novacorrente.tier=catalog | xargs docker stop --time 1")
    assert_verdict(notes, "Not healthy: catalog")
