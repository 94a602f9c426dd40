# SPDX-License-Identifier: GPL-3.0-or-later
"""A controller without /proc or with macOS' proxies, and the first login to a provider's new server."""

import os
import subprocess
import sys
import urllib.request

import pytest
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import processes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import advice, proxies, requirements
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import first_login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import InitError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder


@pytest.fixture
def hide_proc(monkeypatch, tmp_path):
    def hide():
        for module in (processes, holder):
            monkeypatch.setattr(module, "PROC", tmp_path / "none")

    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    return hide


def test_without_proc_only_the_same_laptop_takes_a_dead_lock(hide_proc, monkeypatch, tmp_path):
    with_proc = holder.described(os.getpid(), {})
    hide_proc()
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as process:
        held = holder.described(process.pid, {})
        assert not holder.is_gone(held) and not holder.is_gone(with_proc)
    assert holder.is_gone(held)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "other"))
    assert not holder.is_gone(held)


def test_without_proc_the_probe_finds_its_playbook_or_the_command(hide_proc, monkeypatch):
    hide_proc()
    monkeypatch.setenv(processes.COMMAND, "7")
    with subprocess.Popen(["/bin/ansible-playbook"], executable="cat", stdin=subprocess.PIPE) as process:
        monkeypatch.setattr(os, "getppid", lambda: process.pid)
        assert processes.playbook() == process.pid
        monkeypatch.setenv("PATH", "/none")
        assert processes.playbook() == 7


@pytest.mark.parametrize(("given", "found"), [({}, {"no": "localhost"}), ({"HTTPS_PROXY": "p"}, {"https": "p"})])
def test_on_macos_urllib_gets_its_proxies_from_the_environment(monkeypatch, given, found):
    """CPython's getproxies() asks the system only if the environment has none."""
    monkeypatch.setattr(sys, "platform", "darwin")
    monkeypatch.setattr(os, "environ", dict(given))
    proxies.use_only_environment()
    assert urllib.request.getproxies_environment() == found


def test_on_macos_the_advice_names_homebrew(monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")
    assert requirements.commands({"programs": ["no-program"]}) == ["brew install no-program"]


# Stand-ins for ssh. The first is cloud-init's DISABLE_USER_OPTS in ssh_util.py.
ANSWERS = {
    """echo 'Please login as the user "admin" rather than the user "root".'; exit 142""": "is admin@192.0.2.1",
    "echo 'Permission denied (publickey).' >&2; exit 255": "passphrase, run ssh-add",
    "echo 'This account is currently not available.'; exit 1": "currently not available",
}


@pytest.mark.parametrize(("script", "said"), ANSWERS.items())
def test_a_refused_login_names_the_cause(script, said):
    session = first_login.Session(Login("192.0.2.1", "root", 0), "root", os.devnull)
    session.command = ["sh", "-c", script]
    with pytest.raises(InitError, match=said):
        session.facts()


def test_the_package_lists_are_fetched_when_their_lock_is_free(tmp_path):
    apt = '#!/bin/sh\n[ -e free ] || exit 100\necho "$@"\n'
    write_files(tmp_path, {"bin/apt-get": apt, "bin/sleep": "#!/bin/sh\n: > free\n"})
    command = ["/bin/sh", REPOSITORY / "roles/init/files/host/install_python.sh"]
    update, install = subprocess.check_output(command, cwd=tmp_path, env={"PATH": "bin"}, text=True).splitlines()
    assert update.endswith("update") and install.endswith("python3 sudo")


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("Run site.yml.", "Run `corrente deploy`."),
        ("Use ansible-playbook playbooks/repair.yml -e a=1, then", "Use `corrente playbook repair -e a=1`, then"),
        ("Then run site.yml -e resume_apps=all.", "Then run `corrente playbook site -e resume_apps=all`."),
        ("Run `corrente deploy` or playbooks/images.yml.", None),
        ("Origin: /shop/playbooks/images.yml", None),
    ],
)
def test_advice_names_the_command_that_was_used(monkeypatch, text, shown):
    monkeypatch.delenv(advice.COMMAND, raising=False)
    assert advice.for_this_user(text) == text
    monkeypatch.setenv(advice.COMMAND, "1")
    assert advice.for_this_user(text) == (shown or text)
