# SPDX-License-Identifier: GPL-3.0-or-later
"""What a rollout says and asks, as ansible-playbook runs it: a canary against a real Prometheus, silences in a real Alertmanager, news."""

from __future__ import annotations

import dataclasses
import http.server
import json
import pathlib
import re
import runpy
import shutil
import time
import typing as t

import pytest
from canary_metrics import METRICS
from people import served, started
from plays import HERE, REPOSITORY, run_playbook, write_files
from ports import free_ports
from prometheus_client import generate_latest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible, turns

PROMETHEUS, ALERTMANAGER = shutil.which("prometheus"), shutil.which("prometheus-alertmanager")
pytestmark = pytest.mark.servers

Play = t.Callable[..., str]
# An action that records a turn's begin and switch, and the plan's members to compare with.
SWITCHED = """
from ansible.plugins.action import ActionBase
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        planned = {"compared": [host for host in task_vars["groups"]["api"] if host.startswith("old")], "baseline": []}
        record.add("", whole=record.Record(rollout={"plan": {"tiers": {"api": planned}}}).as_dict())
        by_ansible.set_results(task_vars["inventory_hostname"], [{}, {"slot": "b"}])
        return {}
"""


@pytest.fixture
def play(tmp_path: pathlib.Path) -> Play:
    """Runs tasks on hosts of the group api, all of them this machine, and returns what was shown."""

    def run(given: list[dict[str, t.Any]], hosts: t.Sequence[str] = ("app1",), members: t.Sequence[str] = (), **variables: t.Any) -> str:
        facts = {**HERE, "app_api_release": {"slot": "a"}}
        group = {"hosts": {name: facts for name in [*hosts, *members]}}
        content = {"hosts": ",".join(hosts), "gather_facts": False, "vars": {"platform_name": "test", **variables}, "tasks": given}
        # The preset api needs these tiers.
        groups = {"api": group, **dict.fromkeys(["edge", "redis", "minio"], {"hosts": {"other": HERE}})}
        write_files(tmp_path, {"hosts.json": {"all": {"children": groups}}, "play.json": [content]})
        write_files(tmp_path, {"action_plugins/switched.py": SWITCHED})
        code, shown = run_playbook(tmp_path, tmp_path / "play.json", "-vv")
        assert code == 0, shown
        return shown

    return run


def canary(hosts: t.Sequence[str], own_role: str = "team.api") -> dict[str, t.Any]:
    """The canary of an API with task files, on members that have just started their new release in slot b."""
    step = steps.MeasuredCanary(tier="api", role=own_role, prefix="api", step="canary", hook="gate", phase="after")
    planned = by_ansible.as_json(turns.turn(model.CHORE, "api", hosts, [steps.Switch(tier="api"), step]))
    role = {"name": "novacorrente.platform.rollout", "tasks_from": "canary.yml", "rolespec_validate": False}
    given = {"rollout_do": {**by_ansible.item_of(step, "api"), "position": 2}, "rollout_planned": planned}
    return {"block": [{"switched": {}}, {"ansible.builtin.include_role": role, "vars": given}]}


def silenced(ends: bool) -> dict[str, t.Any]:
    """A turn that makes a silence, and maybe ends it."""
    made = turns.turn(model.CHORE, "api", ["app1"], [steps.Silence(tier="api", state="made")])
    planned = by_ansible.as_json(made if ends else dataclasses.replace(made, always=[]))
    role = {"name": "novacorrente.platform.rollout", "tasks_from": "turn.yml", "rolespec_validate": False}
    return {"ansible.builtin.include_role": role, "vars": {"rollout_planned": planned}}


@dataclasses.dataclass
class Member:
    """One slot of the API that serves `rate` requests a second, each in `seconds`, of which the share `failing` fails."""

    rate: float = 200.0
    seconds: float = 0.004
    failing: float = 0.0
    metrics: dict[str, t.Any] = dataclasses.field(default_factory=lambda: runpy.run_path(str(REPOSITORY / "examples/pipeline/source/api/app/metrics.py")))
    told: float = dataclasses.field(default_factory=time.monotonic)

    def text(self) -> bytes:
        """What it counted since it was asked last, one request in twenty a slow one."""
        count = int((time.monotonic() - self.told) * self.rate)
        self.told = time.monotonic()
        for number in range(count):
            status = "500" if number < count * self.failing else "200"
            self.metrics["REQUESTS"].labels("GET", "/api/v1/tables", status).inc()
            self.metrics["SECONDS"].labels("GET", "/api/v1/tables").observe(self.seconds * (1 + number % 20 / 20))
        for _check in range(100):
            self.metrics["REQUESTS"].labels("GET", "/health", "200").inc()
            self.metrics["SECONDS"].labels("GET", "/health").observe(0.0005)
        return bytes(generate_latest(self.metrics["REGISTRY"]))


@pytest.mark.skipif(PROMETHEUS is None, reason="needs a prometheus binary (Debian: prometheus)")
def test_a_canary_is_compared_with_the_members_that_are_still_to_come(play: Play, tmp_path: pathlib.Path) -> None:
    # All canaries are watched at the same time, in slot b; in slot a the old release still runs, and is no part of the comparison.
    members = {
        "equal-b": Member(),
        "equal-a": Member(seconds=0.5, failing=1),
        "slower-b": Member(seconds=0.2),
        "slower-a": Member(),
        "failing-b": Member(failing=0.2),
        "idle-b": Member(rate=0),
        "idle-a": Member(),
        **{f"old{number}-a": Member() for number in range(4)},
    }

    class Exporter(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            text = members[self.path.strip("/")].text()
            self.send_response(200)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        def log_message(self, format: str, *args: t.Any) -> None:  # noqa: A002
            pass

    (port,), canaries = free_ports(1), ["equal", "slower", "failing", "idle"]
    with served(Exporter) as exporter:
        targets = [{"targets": [f"127.0.0.1:{exporter}"], "labels": {"instance": name, "__metrics_path__": f"/{name}"}} for name in members]
        config = {"global": {"scrape_interval": "1s", "scrape_timeout": "1s"}, "scrape_configs": [{"job_name": "api", "static_configs": targets}]}
        (tmp_path / "prometheus.yml").write_text(json.dumps(config), encoding="utf-8")
        address = f"http://127.0.0.1:{port}"
        files = [f"--config.file={tmp_path}/prometheus.yml", f"--storage.tsdb.path={tmp_path}/data"]
        with started([str(PROMETHEUS), *files, f"--web.listen-address=127.0.0.1:{port}"], address, tmp_path / "log"):
            shown = play(
                [
                    {
                        "block": [
                            canary(canaries),
                            {"ansible.builtin.debug": {"msg": "{{ inventory_hostname }}: pass"}},
                        ],
                        # As the critical section sees it.
                        "rescue": [
                            {"ansible.builtin.debug": {"msg": "{{ inventory_hostname }}: {{ ansible_failed_result.verdict }} {{ ansible_failed_result.msg }}"}}
                        ],
                    }
                ],
                canaries,
                [f"old{number}" for number in range(4)],
                platform_prometheus_url=address,
                platform_prometheus_password="correct-horse",
                platform_canary_metrics=METRICS,
                platform_scrape_seconds=1,
                platform_canary_seconds=8,
                platform_canary_patience=9,
            )
    assert dict(re.findall(r"(\w+): (pass|fail|unknown)", shown)) == {"equal": "pass", "slower": "fail", "failing": "fail", "idle": "unknown"}, shown
    assert "PROM_BAD slower/p95_seconds" in shown and "PROM_BAD failing/error_ratio" in shown and "PROM_NO_DATA idle" in shown
    assert "Waits for at most 9 s more." in shown
    assert "correct-horse" not in shown


@pytest.mark.parametrize("settings", [{}, {"platform_prometheus_url": "http://127.0.0.1:9", "platform_canary_metrics": {}}])
def test_where_nothing_is_measured_the_canary_has_the_gate_of_its_tier(play: Play, tmp_path: pathlib.Path, settings: dict[str, t.Any]) -> None:
    gate = [{"ansible.builtin.fail": {"msg": "gate {{ rollout_do.phase }} of {{ inventory_hostname }}"}}]
    write_files(tmp_path / "api", {"tasks/gate.yml": gate})
    watched = canary(["app1"], str(tmp_path / "api"))
    tell = {"ansible.builtin.debug": {"msg": "{{ ansible_failed_result.msg }}"}}
    times = {"platform_canary_seconds": 1, "platform_canary_patience": 2}
    shown = play([{"block": [watched], "rescue": [tell]}], **settings, **times)
    assert "gate after of app1" in shown, shown


@pytest.mark.skipif(ALERTMANAGER is None, reason="needs an alertmanager binary (Debian: prometheus-alertmanager)")
def test_only_the_member_in_work_is_silent_and_only_for_a_while(play: Play, tmp_path: pathlib.Path) -> None:
    (port,) = free_ports(1)
    address = f"http://127.0.0.1:{port}"
    (tmp_path / "alertmanager.yml").write_text("route: {receiver: nobody}\nreceivers: [{name: nobody}]\n", encoding="utf-8")
    files = [f"--config.file={tmp_path}/alertmanager.yml", f"--storage.path={tmp_path}/data"]
    listen = [f"--web.listen-address=127.0.0.1:{port}", "--cluster.listen-address="]
    see = [{"ansible.builtin.uri": {"url": f"{address}/api/v2/silences", "dest": str(tmp_path / name)}} for name in ("made", "expired")]
    with started([str(ALERTMANAGER), *files, *listen], address, tmp_path / "log"):
        given = {"platform_alertmanager_urls": ["http://127.0.0.1:9", address], "rollout": {"run": "20261217T060000-a1b2"}}
        shown = play([silenced(ends=True), see[1], silenced(ends=False), see[0]], **given)
    # The first Alertmanager is not there, and keeps nothing from the second. Ansible shows equal warnings once.
    assert shown.count("Alertmanager did not make a silence") == 1
    assert "Alertmanager did not end" not in shown
    both, (expired,) = (json.loads((tmp_path / name).read_text(encoding="utf-8")) for name in ("made", "expired"))
    (made,) = [each for each in both if each["id"] != expired["id"]]
    assert (made["status"]["state"], expired["status"]["state"]) == ("active", "expired")
    assert [(match["name"], match["value"], match["isRegex"]) for match in made["matchers"]] == [("member", "app1", False), ("tier", "api", False)]
    assert "api on app1 is changed by rollout 20261217T060000-a1b2" in made["comment"]
    begins, ends = (time.mktime(time.strptime(made[key][:19], "%Y-%m-%dT%H:%M:%S")) for key in ("startsAt", "endsAt"))
    assert 1490 <= ends - begins <= 1500


def test_nothing_is_asked_without_an_alertmanager(play: Play) -> None:
    assert "Alertmanager" not in play([silenced(ends=True)])
