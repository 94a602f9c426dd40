# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipe for MariaDB, with the manual's commands for its shell and for copying rows back."""

import json
import re
import subprocess

import pytest

from harness import pages, recipes
from harness.installed import WITHOUT_PLAYBOOKS

pytestmark = pytest.mark.long

GUIDE, RUNBOOK = "docs/guides/deploy-an-application.md", "docs/runbooks/restore.md"
PASSWORD, TOKEN = recipes.PASSWORD, "token-of-production-8"
ORDERS = "CREATE TABLE orders (id int PRIMARY KEY, item text); INSERT INTO orders VALUES (7, 'pão 🍞'), (8, 'old');"
MISTAKE = "DELETE FROM orders WHERE id = 7; UPDATE orders SET item = 'new';"


def prepare(notes):
    recipes.add_mariadb(notes)
    notes.edit(lambda apps: apps["other"]["uses"].update(mariadb={}))
    notes.site.write(token={"vault_token": TOKEN})


def in_shell(notes, line):
    """A line of the manual that has redirections. Returns its exit status and its output."""
    variables = {**notes.variables, "PATH": f"{notes.programs['prod'].parent}:{notes.variables['PATH']}"}
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    done = subprocess.run(["bash", "-c", line], cwd=notes.directory, env=variables, text=True, timeout=300, **streams)
    return done.returncode, done.stdout


def follow(notes, lines):
    for line in lines:
        code, shown = in_shell(notes, line)
        assert code == 0, f"{line}: {shown}"


def mariadb(notes, statement, *words):
    return notes.corrente("db", "shell", *(words or ["mariadb"]), "--", "-N", given=statement.encode()).stdout.decode()


def test_the_shell_and_the_dump_have_the_account_of_the_recipe(notes):
    mariadb(notes, ORDERS)
    assert mariadb(notes, "SELECT CURRENT_USER(), DATABASE()", "other", "mariadb").split() == ["shop@%", "shop"]
    dump = pages.command(GUIDE, "db dump db").replace("dump db", "dump mariadb")
    load = pages.command(GUIDE, "cat shop.sql").replace("shell db", "shell mariadb")
    follow(notes, [dump])
    mariadb(notes, "DROP TABLE orders")
    follow(notes, [load])
    terminal = notes.terminal("db", "shell", "mariadb")
    terminal.expect_exact("[shop]>")
    terminal.sendline("SELECT item FROM orders;")
    terminal.expect_exact("pão 🍞")
    terminal.sendline("exit")
    assert terminal.read() and terminal.wait() == 0
    assert "doesn't exist" in notes.refused("db", "shell", "mariadb", given=b"SELECT * FROM nothing")
    assert "db shell mariadb" in notes.refused("db", "import", "mariadb", "--yes", given=b"SELECT 1")


def test_single_rows_are_copied_back(notes):
    notes.sql(ORDERS.encode())
    notes.corrente("backups", "--now")
    good = notes.moment()
    notes.sql(MISTAKE.encode())
    mariadb(notes, MISTAKE)
    notes.corrente("backups", "--now")
    assert "restore_beside" in notes.refused("db", "shell", "mariadb", "--restored")
    listed = "".join(map(notes.type, pages.commands(pages.section(RUNBOOK, "Choose a time"), tier="postgresql")))
    assert any(first <= good <= last for first, last in re.findall(r"any second from (\S+) to (\S+)", listed))

    shown = notes.type(pages.command(RUNBOOK, "restore_tier", tier="postgresql,volumes", time=good))
    print(shown)
    assert "db shell mariadb --restored" in shown and "{" not in shown and PASSWORD not in shown
    assert "psql --host=" in shown
    lines = pages.commands(pages.section(RUNBOOK, "Copy single items"), "rows.", application="web")
    follow(notes, lines)
    assert mariadb(notes, "SELECT * FROM orders ORDER BY id") == "7\tpão 🍞\n8\tnew\n"
    assert notes.sql(b"COPY (SELECT * FROM orders ORDER BY id) TO STDOUT") == "7\tpão 🍞\n8\tnew\n"
    assert all("uplicate" in in_shell(notes, line)[1] for line in lines if "< rows." in line)

    notes.site.on_host("platform-copy sweep")
    assert mariadb(notes, "SELECT item FROM orders WHERE id = 8", "mariadb", "--restored") == "old\n"
    notes.type(pages.command(RUNBOOK, "restore_end"))
    assert "restored" not in notes.site.on_host("docker ps --all; docker network ls; ls /srv/platform/backup/copies")


def test_a_release_renews_the_recipe_of_the_drill(notes):
    name, file = "RELEASED", "/srv/platform/backup/drill-applications.json"
    before = json.loads(notes.site.on_host(f"cat {file}")).keys()

    def change(apps):
        apps["other"]["env"][name] = "{{ vault_token }}"
        apps["other"]["files"] = {f"/etc/{name}": "new"}

    # The dumps of the earlier tests would release the site and its worker too.
    notes.machine.succeed("git", "clean", "--force", "--", "shop.sql", "rows.*")
    notes.edit(change)
    notes.machine.commit(notes.directory)
    notes.corrente("deploy", **WITHOUT_PLAYBOOKS)
    stored = notes.site.on_host(f"cat {file}")
    recipe = json.loads(stored)["other"]["recipe"]
    assert name in recipe["replaced"] and f"/etc/{name}" in str(recipe["service"]["volumes"]) and TOKEN not in stored
    assert json.loads(stored).keys() == before >= {"web", "other", "mariadb"}
