# SPDX-License-Identifier: GPL-3.0-or-later
"""init asks for a copy of the backups, at a terminal and without one. Neither a host nor the bucket is contacted."""

from __future__ import annotations

import io
import json
import os
import pty
import select
import subprocess
import time

import pexpect
import pytest
import yaml
from plays import REPOSITORY
from projects import Machine

pytestmark = pytest.mark.servers

INIT = ("ansible-playbook", "novacorrente.platform.init", "-vvv", "-e")
GIVEN = {
    "init_domain": "shop.example.org",
    "init_image": "team/shop:1",
    "init_vip": "",
    "init_port": 80,
    "init_services": "postgresql",
    "init_inspect_hosts": False,
    "init_lock_images": False,
}
URL, ACCESS_KEY, SECRET_KEY = "https://s3.example.org/copies", "0012345678", "a/b+c='d\"#e\\f$g"


def at_a_terminal(machine, given, typed):
    """All that init shows. ``typed`` has the answer to each question, in their order."""
    ours, theirs = pty.openpty()
    command = ["setsid", "--ctty", *INIT, json.dumps(given)]
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), theirs)
    waiting, shown = list(typed), ""
    with subprocess.Popen(command, cwd=machine.project, env=machine.variables(), **streams) as process:
        try:
            while "PLAY RECAP" not in shown:
                assert select.select([ours], [], [], 120)[0], shown[-2000:]
                shown += os.read(ours, 65536).decode(errors="replace")
                if waiting and waiting[0] in shown:
                    # Ansible discards what was typed until just after the question.
                    time.sleep(1)
                    os.write(ours, f"{typed[waiting.pop(0)]}\r".encode())
            assert process.wait(60) == 0 and not waiting, shown[-2000:]
        finally:
            process.kill()
            os.close(ours)
            os.close(theirs)
    return shown


def settings(machine):
    return yaml.safe_load((machine.project / "inventories/prod/group_vars/all/main.yml").read_text())


def check_copy(machine, shown):
    assert settings(machine)["backup_extra_repositories"] == [f"s3:{URL}/platform-prod"]
    vault = yaml.safe_load(machine.succeed("ansible-vault", "view", "inventories/prod/group_vars/all/vault.yml"))
    assert (vault["backup_s3_access_key"], vault["backup_s3_secret_key"]) == (ACCESS_KEY, SECRET_KEY)
    for text in (shown, *(path.read_text() for path in machine.project.rglob("*") if path.is_file())):
        assert ACCESS_KEY not in text and SECRET_KEY[:6] not in text


def test_typed_keys_reach_only_the_vault(tmp_path):
    machine = Machine(tmp_path)
    typed = {"SSH login": "192.0.2.5", "S3 bucket": URL, "Access key": ACCESS_KEY, "Secret key": SECRET_KEY}
    check_copy(machine, at_a_terminal(machine, GIVEN, {**typed, "gets alerts": ""}))


@pytest.mark.rare
def test_keys_from_the_environment_reach_only_the_vault(tmp_path):
    machine = Machine(tmp_path)
    given = {**GIVEN, "init_hosts": "192.0.2.5", "init_backup_url": URL, "init_backup_region": "eu-1"}
    code, shown = machine.run(*INIT, json.dumps(given))
    assert code != 0 and "Set PLATFORM_BACKUP_SECRET_KEY" in shown and not any(machine.project.iterdir()), shown
    keys = {"PLATFORM_BACKUP_ACCESS_KEY": ACCESS_KEY, "PLATFORM_BACKUP_SECRET_KEY": SECRET_KEY}
    check_copy(machine, machine.succeed(*INIT, json.dumps(given), **keys))
    assert settings(machine)["backup_s3_region"] == "eu-1"


@pytest.mark.rare
def test_a_script_at_a_terminal_is_asked_nothing(tmp_path):
    machine = Machine(tmp_path)
    shown = at_a_terminal(machine, {**GIVEN, "init_hosts": "192.0.2.5"}, {})
    assert "Backups stay on one host" in shown and "backup_extra_repositories" not in settings(machine)


def test_the_command_asks_for_a_channel_and_for_the_stored_password(tmp_path):
    machine, chat = Machine(tmp_path), "https://chat.example.org/hooks/T0P-SECRET"
    (tmp_path / "answers.yml").write_text(json.dumps({**GIVEN, "init_hosts": "192.0.2.5"}))
    words, shown = ["init", f"--answers={tmp_path}/answers.yml"], io.StringIO()
    options = {"cwd": machine.project, "env": machine.variables(), "encoding": "utf-8", "timeout": 300}
    with pexpect.spawn(str(REPOSITORY / "tools/corrente"), words, **options) as child:
        child.logfile_read = shown
        dialogue = [("S3 bucket", ""), ("alerts", "chat"), ("alerts", chat), ("workflows", ""), ("AWX", "")]
        for question, answer in [*dialogue, ("manager", "wrong")]:
            child.expect(question)
            child.sendline(answer)
        child.expect("not the password.*manager")
        password = machine.password_file.read_text().strip()
        child.sendline(password)
        child.expect("Your copy is correct")
        assert child.wait() == 0
    assert not (machine.project / ".github").exists() and not (machine.project / "playbooks").exists()
    assert "T0P" not in shown.getvalue() and password not in shown.getvalue()
    assert settings(machine)["prometheus_channels"] == [{"name": "team", "chat": "{{ vault_team_chat_url }}"}]
    assert chat in machine.succeed("ansible-vault", "view", "inventories/prod/group_vars/all/vault.yml")
