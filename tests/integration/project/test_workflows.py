# SPDX-License-Identifier: GPL-3.0-or-later
"""The workflows of a project: their linters, their notification, and the packages that they install."""

from __future__ import annotations

import http.server
import json
import pathlib
import shutil
import subprocess
import threading

import pytest
from plays import REPOSITORY, write_files
from projects import Machine
from workflow_steps import EXAMPLE, FILES, RECORD, WORKFLOWS, recording_machine

LINTERS = [
    # GitHub has had the key since May 2026. actionlint 1.7.12 lacks it: rhysd/actionlint#657.
    ["actionlint", "-ignore", 'unexpected key "queue" for "concurrency"', *WORKFLOWS],
    ["zizmor", "--offline", "--strict-collection", *WORKFLOWS],
    ["shellcheck", "--external-sources", f"--source-path={REPOSITORY}", FILES / "ci", EXAMPLE],
]


@pytest.fixture
def machine(tmp_path: pathlib.Path) -> Machine:
    return recording_machine(tmp_path)


@pytest.mark.servers
@pytest.mark.parametrize("command", LINTERS, ids=lambda words: words[0])
def test_the_linters_pass(command: list[str]) -> None:
    if not shutil.which(command[0]):
        pytest.skip(f"needs the program {command[0]}")
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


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


@pytest.mark.servers
def test_packages_are_installed_with_the_python_of_the_runner(machine: Machine) -> None:
    assert not any("setup-python" in path.read_text() for path in FILES.glob("workflows/*"))
    write_files(machine.home, {f"bin/{name}": RECORD for name in ("sudo", "ansible-galaxy")})
    write_files(machine.project, {"tools/requirements.txt": "pip"})
    runner = {"GITHUB_PATH": f"{machine.home}/path", "RUNNER_TEMP": str(machine.home), "PIP_NO_INDEX": "1"}
    assert f"pip in {machine.home}/venv/" in machine.succeed("bash", FILES / "ci", "install", **runner)
    assert (machine.home / "path").read_text() == f"{machine.home}/venv/bin\n"
