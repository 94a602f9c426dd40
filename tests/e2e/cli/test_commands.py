# SPDX-License-Identifier: GPL-3.0-or-later
"""run and exec."""

import json
import os
import secrets
import signal
import subprocess

import pexpect
import pytest

from harness import support

pytestmark = pytest.mark.long

BOTH = pytest.mark.parametrize("verb", ["run", "exec"])
WAITS = ("python", "-uc", "import os, time; print(os.environ['DATABASE_URL']); time.sleep(987)")


def leftovers(shop):
    return shop.ssh("docker ps -aq -f name=platform-run; docker network ls -q -f name=platform-run; pgrep -fa 'sleep[(]987|platform-ru[n] '; true")


@pytest.mark.parametrize("environment", ["prod", "staging"])
def test_django_answers_and_gets_its_superuser_in_a_terminal(shop, environment):
    status, page = shop.get("/admin/login/", environment=environment)
    assert status == 200 and "Wagtail" in page
    name, password = f"user{secrets.token_hex(3)}", secrets.token_hex(12)
    child = shop.terminal("run", "shop", "--", "python", "manage.py", "createsuperuser", environment=environment)
    for question, answer in (("Username", name), ("Email", "a@example.org"), ("Password:", password), ("again", password)):
        child.expect_exact(question)
        assert password not in child.before
        child.sendline(answer)
    child.expect(pexpect.EOF)
    assert child.wait() == 0 and "created successfully" in child.before
    check = f"from django.contrib.auth import authenticate as a; print(a(username='{name}', password=input()).is_superuser)"
    done = shop.corrente("exec", "shop", "--", "python", "manage.py", "shell", "-c", check, given=password.encode(), environment=environment)
    assert done.stdout.endswith(b"True\n")


@BOTH
def test_arguments_streams_and_the_exit_status_pass_through(shop, verb):
    words = ["a b", "it's", '"q"', "$HOME", "${X}", "$$", "`id`", "", "*", "a\nb", "-e", "--", "ç", "{{ x }}", secrets.token_hex(4)]
    program = "import json, sys; sys.stdout.buffer.write(sys.stdin.buffer.read()); json.dump(sys.argv[1:], sys.stderr); sys.exit(42)"
    data = bytes(range(256)) + b"\n~.\n" + os.urandom(3_000_000)
    done = shop.corrente(verb, "shop", "--", "python", "-c", program, *words, given=data, status=42)
    assert json.loads(done.stderr) == words
    assert done.stdout == data
    entry = json.loads(shop.ssh("journalctl -t platform-audit --facility=authpriv -o cat -n 1"))
    assert (entry["event"], entry["user"], entry["command"][3:]) == (verb, "operator", words)
    assert leftovers(shop) == ""


def test_a_job_runs_a_command_too_and_a_missing_program_is_named(shop):
    assert shop.corrente("run", "report", "--", "echo", "ran").stdout == b"ran\n"
    assert b"no program nope" in shop.corrente("run", "shop", "--host=node2", "--", "nope", status=127).stderr


@BOTH
@pytest.mark.parametrize("end", ["Ctrl-C", "lost connection"])
def test_no_process_list_has_a_secret_and_an_interruption_leaves_nothing(shop, verb, end):
    with shop.started(verb, "shop", "--", *WAITS) as process:
        password = process.stdout.readline().decode().split(":")[2].partition("@")[0]
        assert len(password) > 15
        assert password not in subprocess.check_output(["ps", "-eww", "-o", "args"], text=True, errors="replace")
        assert password not in shop.ssh("ps -eww -o args; docker inspect $(docker ps -q)")
        assert leftovers(shop)
        if end == "Ctrl-C":
            os.killpg(process.pid, signal.SIGINT)
        else:
            shop.ssh("pkill -9 -u operator sshd")
        assert process.wait(30) == (130 if end == "Ctrl-C" else 255)
    support.wait_for("the clean-up", lambda: leftovers(shop) == "", 60, 1)


@BOTH
def test_a_closed_terminal_leaves_nothing(shop, verb):
    child = shop.terminal(verb, "shop", "--", *WAITS)
    child.expect("postgres")
    child.close(force=True)
    support.wait_for("the clean-up", lambda: leftovers(shop) == "", 60, 1)


def test_a_viewer_reads_and_is_refused_commands(shop):
    viewer = {"CORRENTE_USER": "viewer", "PLATFORM_VAULT_PASSWORD_FILE": "/nonexistent"}
    shop.get("/?seen-by-viewer")
    assert b"seen-by-viewer" in shop.corrente("logs", "shop", **viewer).stdout
    assert b"healthy" in shop.corrente("status", **viewer).stdout
    for words in (["run", "shop", "id"], ["exec", "shop", "id"], ["db", "shell", "shop", "postgresql"], ["db", "dump", "shop", "postgresql"]):
        done = shop.corrente(*words, status=1, **viewer)
        assert b"the role admin" in done.stderr and done.stdout == b""
