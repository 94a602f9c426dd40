# SPDX-License-Identifier: GPL-3.0-or-later
"""The workflows of a project, and the script that has their steps. A script that records its calls stands in for Ansible and skopeo."""

from __future__ import annotations

import http.server
import json
import pathlib
import re
import shutil
import subprocess
import threading

import pytest
from plays import REPOSITORY, write_files
from projects import Machine

FILES = REPOSITORY / "roles/init/files"
WORKFLOWS = sorted([*FILES.glob("workflows/*.yml"), *REPOSITORY.glob(".github/workflows/*.yml")])
DIGEST = "sha256:" + "a" * 64
RECORD = """#!/bin/sh
echo "${0##*/} $*" >> "$HOME/calls"
[ "${0##*/}" = ansible-playbook ] || exit 0
cat "$ANSIBLE_PRIVATE_KEY_FILE" "$PLATFORM_VAULT_PASSWORD_FILE" > "$HOME/secrets"
echo "$ANSIBLE_PRIVATE_KEY_FILE" > "$HOME/key-file"
exit "${CODE:-0}"
"""


@pytest.mark.parametrize("path", WORKFLOWS, ids=lambda path: path.name)
def test_actions_are_pinned_and_permissions_are_stated(path: pathlib.Path) -> None:
    text = path.read_text(encoding="utf-8")
    used = re.findall(r"uses: (.*)", text)
    assert used and all(re.fullmatch(r"[\w/-]+@[0-9a-f]{40} # v[\d.]+", action) for action in used) and "\npermissions:" in text


@pytest.mark.servers
@pytest.mark.parametrize("command", [["actionlint", *WORKFLOWS], ["zizmor", "--offline", *WORKFLOWS], ["shellcheck", FILES / "ci"]], ids=lambda words: words[0])
def test_the_linters_pass(command: list[str]) -> None:
    if not shutil.which(command[0]):
        pytest.skip(f"needs the program {command[0]}")
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.fixture
def machine(tmp_path: pathlib.Path) -> Machine:
    write_files(tmp_path, {"bin/ansible-playbook": RECORD, "bin/skopeo": RECORD, "calls": ""})
    apps = "image: \"{{ release_image | default('ghcr.io/team/shop:prod', true) }}\""
    write_files(tmp_path / "project/inventories", {"prod/hosts.yml": "", "prod/group_vars/all/apps.yml": apps})
    secrets = {"SSH_KEY": "Zq7 key", "VAULT_PASSWORD": "Zq7 password", "REGISTRY_TOKEN": "", "REGISTRY_USER": "me"}
    return Machine(tmp_path, environment={**secrets, "IMAGE": f"ghcr.io/team/shop@{DIGEST}"})


def test_the_tag_of_an_environment_moves_only_after_a_deployment_that_passed(machine: Machine) -> None:
    deploy = f"ansible-playbook playbooks/site.yml --inventory inventories/prod --extra-vars release_image=ghcr.io/team/shop:prod@{DIGEST}"
    assert machine.run("bash", FILES / "ci", "deploy", "prod", CODE="2")[0] == 2
    machine.succeed("bash", FILES / "ci", "deploy", "prod")
    tag = f"skopeo copy --quiet --all --preserve-digests docker://ghcr.io/team/shop@{DIGEST} docker://ghcr.io/team/shop:prod"
    assert (machine.home / "calls").read_text().splitlines() == [deploy, deploy, tag]
    assert (machine.home / "secrets").read_text() == "Zq7 key\nZq7 password\n"
    assert not pathlib.Path((machine.home / "key-file").read_text().strip()).exists()


@pytest.mark.parametrize(
    ("words", "environment", "told"),
    [
        (["deploy", "prod"], {"IMAGE": "ghcr.io/team/shop:latest"}, "Accepted is name@sha256"),
        (["deploy", "prod"], {"IMAGE": f"ghcr.io/team/other@{DIGEST}"}, "default('ghcr.io/team/other:prod', true)"),
        (["deploy", "staging"], {}, "There is no inventories/staging/hosts.yml"),
        (["rollback", "prod"], {"TIER": "web rollout_policy=forced"}, "Accepted is the name of a tier"),
        (["undo", "prod"], {"BASTION": "me@127.0.0.1; id"}, "Accepted is user@host"),
        ([], {}, "Accepted is one of"),
    ],
)
def test_bad_input_starts_nothing(machine: Machine, words: list[str], environment: dict[str, str], told: str) -> None:
    code, shown = machine.run("bash", FILES / "ci", *words, **environment)
    assert code == 2 and told in shown and (machine.home / "calls").read_text() == "", shown


def test_a_notification_is_plain_text(machine: Machine) -> None:
    bodies = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            bodies.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(204)
            self.end_headers()

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        machine.succeed("bash", FILES / "ci", "notify", WEBHOOK_URL=f"http://127.0.0.1:{server.server_port}/", TEXT='"a" <!channel>', no_proxy="*")
    assert bodies == [{"text": '"a" &lt;!channel&gt;'}]
