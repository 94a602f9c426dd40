# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/install.sh in a clone whose path has a space, with a stand-in for uv and no network."""

from __future__ import annotations

import concurrent.futures
import hashlib
import importlib.util
import os
import pathlib
import shutil
import subprocess
import sys

import pytest
from plays import REPOSITORY

VARIABLE = "PLATFORM_VAULT_PASSWORD_FILE"
UV = """#!/bin/sh
[ "$1" != --version ] || exec echo uv 1.2.3
echo "$1 $2" >>uv.log
if [ "$1" = venv ]; then mkdir -p .venv/bin; exec ln -s '{python}' .venv/bin/python; fi
touch .venv/bin/ansible-playbook
[ ! -e uv-fails ]
"""
CREATE, SOME, ALL = "venv --quiet", "pip install", "pip sync"
LAB = {"DOCKER_HOST": "unix:///lab.sock", "LAB_STATE": "/state", "LAB_RUN": "/run/lab"}


class Clone:
    def __init__(self, home):
        self.home, self.root, self.password = home, home / "ana's clone", home / ".prod-vault-password"
        shutil.copytree(REPOSITORY / "tools", self.root / "tools")
        self.write("requirements.txt", "uv==1.2.3\n")
        self.write("pyproject.toml", "")
        self.write(".cache/tools/bin/uv", UV.format(python=sys.executable)).chmod(0o755)

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        return self.root / name

    def run(self, command, shell="sh", **variables):
        environment = {"HOME": str(self.home), "PATH": os.environ["PATH"], **variables}
        options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True, "umask": 0o022}
        done = subprocess.run([shutil.which(shell), "-c", command], cwd=self.root, env=environment, **options)
        return done.returncode, done.stdout

    def said(self, command="tools/install.sh", **options):
        code, text = self.run(command, **options)
        assert code == 0, text
        return text

    def set_up_lab(self):
        python = '"$(tools/find-python)"'
        self.said(f"{python} tools/python_packages.py lab && {python} tools/shell_environment.py lab", **LAB)

    def steps(self):
        return (self.root / "uv.log").read_text().splitlines()


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path)


def test_the_password_is_private_is_never_shown_and_stays(clone):
    shown, password = clone.said(), clone.password.read_text()
    assert "Keep a copy" in shown and password.strip() not in shown and len(password) > 40
    assert clone.password.stat().st_mode & 0o777 == 0o600
    clone.password.chmod(0o644)
    assert "now 0600" in clone.said() and clone.password.stat().st_mode & 0o777 == 0o600
    assert clone.said(". .cache/env; tools/vault-password") == password
    assert clone.steps() == [CREATE, SOME]


def test_runs_at_once_install_once_and_create_one_password(clone):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        shown = list(pool.map(clone.said, ["tools/install.sh"] * 4))
    assert "".join(shown).count("Created") == 1 and clone.steps() == [CREATE, SOME]
    assert list(clone.home.glob(".prod*")) == [clone.password]


def test_no_password_is_invented_for_a_vault(clone):
    clone.write("inventories/prod/group_vars/all/vault.yml", "$ANSIBLE_VAULT")
    code, shown = clone.run("tools/install.sh")
    assert code == 1 and f"your team's password into {clone.password}" in shown and not clone.password.exists()
    clone.password.write_text("\n")
    assert "has no password" in clone.run("tools/install.sh")[1]
    clone.password.write_text("the team's\n")
    assert clone.said("tools/install.sh >/dev/null; . .cache/env; tools/vault-password") == "the team's\n"


def test_a_file_of_the_users_choice_counts_but_not_the_labs(clone):
    own, of_lab = clone.write("own", "own\n"), clone.write(".lab/vault-password", "lab\n")
    assert "does not exist" in clone.run("tools/install.sh", **{VARIABLE: f"{own}-typo"})[1]
    command = "tools/install.sh >/dev/null && . .cache/env && tools/vault-password"
    assert clone.said(command, **{VARIABLE: str(own)}) == "own\n" and not clone.password.exists()
    assert clone.said(command, **{VARIABLE: str(of_lab)}) == clone.password.read_text()


@pytest.mark.parametrize("shell", [name for name in ("sh", "bash", "zsh") if shutil.which(name)])
def test_the_shell_finds_corrente(clone, shell):
    clone.said()
    clone.write("cli/corrente/__main__.py", "import sys; print(sys.argv[1:])")
    assert clone.said(". .cache/env; cd /; corrente -e 'a b'", shell=shell) == "['-e', 'a b']\n"


@pytest.mark.parametrize("lab_first", [False, True])
def test_the_lab_and_a_deployment_share_a_clone(clone, lab_first):
    for step in [clone.set_up_lab, clone.said] * 2 if lab_first else [clone.said, clone.set_up_lab] * 2:
        step()
    assert clone.steps() == ([CREATE, ALL] if lab_first else [CREATE, SOME, ALL])
    assert clone.said(f'. .cache/env; echo "$DOCKER_HOST ${VARIABLE}"') == f"unix:///lab.sock {clone.password}\n"


def test_the_lab_alone_keeps_its_own_password(clone):
    clone.set_up_lab()
    clone.write(".lab/vault-password", "lab\n")
    assert clone.said(". .cache/env; tools/vault-password") == "lab\n"


def test_the_labs_variables_from_an_earlier_release_stay(clone):
    clone.write(".cache/env", "export DOCKER_HOST='unix:///old' LAB_STATE='/state'\nexport PATH='/old':\"$PATH\"\n")
    clone.said()
    assert clone.said('. .cache/env; echo "$DOCKER_HOST $LAB_STATE"') == "unix:///old /state\n"


def test_an_unfinished_or_moved_installation_is_made_again(clone):
    obstacle = clone.write("uv-fails", "")
    code, shown = clone.run("tools/install.sh")
    assert code == 1 and "could not be installed" in shown
    obstacle.unlink()
    clone.said()
    clone.root = clone.root.rename(clone.home / "moved")
    clone.said()
    assert clone.steps() == [CREATE, SOME] * 3


def test_all_missing_programs_are_named(clone):
    (clone.home / "bin").mkdir()
    for name in ("dirname", "cat"):
        (clone.home / "bin" / name).symlink_to(shutil.which(name))
    code, shown = clone.run("tools/install.sh", PATH=str(clone.home / "bin"))
    assert code == 1 and "git is missing" in shown and "ssh is missing" in shown
    assert not (clone.root / ".venv").exists()


def test_only_the_pinned_pip_is_accepted(tmp_path):
    found = importlib.util.spec_from_file_location("python_packages", REPOSITORY / "tools/python_packages.py")
    packages, source = importlib.util.module_from_spec(found), pathlib.Path(tmp_path, "source", "pip.whl")
    found.loader.exec_module(packages)
    packages.PIP_URL, packages.PIP_SHA256 = source.as_uri(), hashlib.sha256(b"pip").hexdigest()
    with pytest.raises(packages.Failure, match=r"(?s)download failed.*sudo apt install python3\.\d+-venv"):
        packages.download_pip(tmp_path)
    source.parent.mkdir()
    source.write_bytes(b"another")
    with pytest.raises(packages.Failure, match="wrong checksum"):
        packages.download_pip(tmp_path)
    assert not (tmp_path / "pip.whl").exists()
    source.write_bytes(b"pip")
    assert packages.download_pip(tmp_path).parent.read_bytes() == b"pip"
