# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente` and `ansible-playbook` drive one engine. go-httpbin in a project from `init`, on one host and on three."""

import contextlib
import re
import secrets
import signal
import subprocess

import pytest
import yaml

from harness import user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

pytestmark = pytest.mark.long

HOSTS = {"drivers1": 94, "drivers2": 95, "drivers3": 96}
DIRECT, BY_PLAYBOOK = ("deploy",), ("playbook", "site")
# What a module writes into its host's log when it starts.
MODULES = "release|app_gate|app_command|haproxy_server"
INVOKED = re.compile(rf"(\S+) .* ansible-novacorrente\.platform\.({MODULES})\[\d+\]: Invoked with (.*)")
LEFT = "cd /srv/platform/journal; ls open 2>/dev/null; ls lock.json 2>/dev/null; true"


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has hosts of its own."""


class Platform(Installed):
    def __init__(self, project, hosts):
        super().__init__(project, {"prod": "wheel"})
        self.site = Site(project, hosts, project.addresses[0])

    def set_entry(self, **keys):
        file = self.project.inventory() / "group_vars/all/apps.yml"
        content = yaml.safe_load(file.read_text())
        content["platform_apps"]["web"].update(keys)
        file.write_text(yaml.safe_dump(content, sort_keys=False))

    def change(self, name="", **more):
        name = name or secrets.token_hex(4)
        self.set_entry(env={"HTTPBIN_ENV_RELEASE": name, **more})
        return name

    def run(self, words, status=0):
        done = self.corrente(*words, status=status)
        shown = (done.stdout + done.stderr).decode()
        assert "Running site.yml" not in shown, shown
        return shown

    def on_hosts(self, command):
        return [self.site.on_host(command, number) for number in range(len(self.site.hosts))]

    def releases(self):
        return self.on_hosts(
            "docker ps --filter label=novacorrente.app=web --format '{{.Label \"novacorrente.release\"}}'",
        )

    def calls_of(self, words):
        """By host, each module that a run has started there, with its options."""
        cursors = self.on_hosts("journalctl --sync; journalctl --lines=0 --show-cursor --quiet")
        self.run(words)
        found = []
        for number, cursor in enumerate(cursors):
            log = self.site.on_host(
                f"journalctl --sync; journalctl --all --after-cursor='{cursor.split()[-1]}'",
                number,
            )
            calls = [(call[2], re.sub(r"set=\d\S+", "set=RUN", call[3])) for call in INVOKED.finditer(log)]
            found.append([(module, sorted(options.split())) for module, options in calls])
        return found

    def assert_only(self, name):
        answers = {self.site.ask("/env").json()["env"]["HTTPBIN_ENV_RELEASE"] for _time in range(8)}
        assert answers == {name} and all(len(set(each.split())) <= 1 for each in self.releases())
        assert not any(self.on_hosts(LEFT))

    @contextlib.contextmanager
    def unnoticed(self, what):
        with visitors.traffic(lambda _number: self.site.visit("/post", method="POST"), 4) as traffic:
            yield
        traffic.assert_none_failed(what)


@pytest.fixture(scope="module", params=[1, 3], ids=["one_host", "three_hosts"])
def platform(request):
    hosts = dict(list(HOSTS.items())[: request.param])
    with user_project.project(f"drivers{request.param}", request.param, "", HOSTS, resumable=True) as project:
        made = Platform(project, hosts)
        if not project.inventory().exists():
            made.site.init("go-httpbin:2.18.3", port=8080, app="web")
            project.leave_out_stores()
        made.change()
        made.corrente("deploy", "--full")
        yield made


def test_both_make_the_same_calls_and_the_same_release(platform):
    first, second = secrets.token_hex(4), secrets.token_hex(4)
    platform.change(first)
    platform.run(DIRECT)
    platform.change(second)
    directly, releases = platform.calls_of(DIRECT), platform.releases()
    assert "Nothing to change" in platform.run(BY_PLAYBOOK)
    platform.change(first)
    platform.run(DIRECT)
    platform.change(second)
    assert platform.calls_of(BY_PLAYBOOK) == directly and platform.releases() == releases
    assert {module for calls in directly for module, _options in calls} == {"release", "app_gate", "haproxy_server"}
    assert "Nothing to change" in platform.run(DIRECT)


@pytest.mark.parametrize(
    ("killed", "finishing"),
    [(DIRECT, BY_PLAYBOOK), (BY_PLAYBOOK, DIRECT)],
    ids=["corrente", "playbook"],
)
def test_each_finishes_a_run_that_the_other_has_left(platform, killed, finishing):
    name = platform.change()
    with platform.unnoticed("a killed run"):
        platform.kill_at("canary", *killed)
        platform.run(finishing)
    platform.assert_only(name)


def test_ctrl_c_leaves_no_drain_and_no_lock(platform):
    def interrupt(process):
        process.send_signal(signal.SIGINT)
        assert process.wait(user_project.SECONDS) == 130

    name = platform.change()
    with platform.unnoticed("Ctrl-C"):
        platform.kill_at("canary", *DIRECT, end=interrupt)
        assert not any(platform.on_hosts(LEFT))
        platform.run(DIRECT)
    platform.assert_only(name)


def test_a_rollback_that_was_killed_leads_to_the_same_release_again(platform):
    good = platform.change()
    platform.run(DIRECT)
    platform.change()
    platform.run(DIRECT)
    with platform.unnoticed("a killed rollback"):
        platform.kill_at("gate after", "rollback", "web")
        shown = platform.run(("rollback", "web"))
    platform.assert_only(good)
    assert "The inventory describes what web runs" in shown


def test_a_release_takes_a_few_lines_and_a_failure_says_what_to_do(platform):
    good = platform.change()
    lines = platform.run(DIRECT).splitlines()
    assert len(lines) <= 8 + 4 * len(platform.site.hosts), lines
    assert lines[-2].endswith(f"https://{user_project.DOMAIN}/") and lines[-1].startswith("Failed requests: 0 of ")
    platform.change(MAX_BODY_SIZE="much")
    with platform.unnoticed("a release that crashes"):
        shown = platform.run(DIRECT, status=2)
    for part in ("keeps crashing", "MAX_BODY_SIZE", "as before", "`corrente deploy` again"):
        assert part in shown
    platform.assert_only(good)
    platform.change(good)
    assert "Nothing to change" in platform.run(DIRECT)


def test_more_containers_need_no_canary(platform):
    with platform.unnoticed("scale"):
        shown = platform.corrente("scale", "web", "2").stdout.decode()
    assert "switch" in shown and "canary" not in shown, shown


def test_the_escrow_follows_a_direct_release(platform):
    key = platform.machine.home / "escrow.key"
    key.unlink(missing_ok=True)
    subprocess.run(["age-keygen", "--output", key], check=True, capture_output=True)
    platform.site.write(escrow={"backup_escrow_recipient": re.findall(r"age1\w+", key.read_text())[0]})
    platform.corrente("deploy")

    def escrow():
        return "".join(
            platform.on_hosts("cd /srv/platform/backup/escrow 2>/dev/null && sha256sum *.age; true"),
        ).splitlines()

    before = escrow()
    for _time in range(2):
        platform.change()
        platform.run(DIRECT)
    new = [line.split()[1] for line in escrow() if line not in before]
    assert sum(name.startswith("escrow-") for name in new) == 2 and "records.age" in new
