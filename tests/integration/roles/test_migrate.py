# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a rollout runs the app's migrations, tasks/migrate.yml of the role api, and playbooks/contract.yml, with a Docker that plays the releases."""

from __future__ import annotations

import dataclasses
import json
import pathlib
import re

import pytest
from plays import HERE, REPOSITORY, run_playbook, write_files

DOCKER = """#!/bin/bash
# docker compose --project-name P --file releases/R/compose.yml WORDS...; a release's answers are files beside its compose.yml
[ "$1 $2 $3 $4" = "compose --project-name api-migrate --file" ] || exit 99
[ "$6" = run ] || exit 0
echo "$5 ${*:7}" >>asked
folder=$(dirname "$5")
[ -f "$folder/answer" ] || { echo "/opt/venv/bin/python3: No module named app.migrations" >&2; exit 1; }
echo " Container api-migrate-api-run Creating" >&2
cat "$folder/answer"
exit "$(cat "$folder/status")"
"""


@dataclasses.dataclass
class Release:
    """How a release answers; without `msg` it has no migrations."""

    msg: str = ""
    status: int = 0
    ran: tuple[str, ...] = ()


@dataclasses.dataclass
class Case:
    """A member that runs the phase of its new release."""

    phase: str
    new: Release = dataclasses.field(default_factory=Release)
    current: Release | None = None
    reasons: tuple[str, ...] = ()  # why the release is another one


CASES = {
    "changes": Case("expand", Release("2-title-index: 1 changed", ran=("2-title-index",))),
    "idle": Case("migrate", Release("Nothing was due.")),
    "dry": Case("migrate", Release("Nothing was due.")),
    "misfit": Case("plan", Release("This release works with data of schema 1 to 1; the data has 2.", status=3)),
    "login": Case("plan", reasons=("compose.yml: api.environment.MONGODB_USERNAME api -> api_b",)),
    "first": Case("expand"),
    "older": Case("expand", current=Release()),
    "refused": Case("expand", current=Release("Choose a release of schema 2 or later.", status=3)),
}


@dataclasses.dataclass
class Phase:
    failed: bool
    changed: bool
    told: str
    asked: list[str]  # of Docker


@pytest.fixture(scope="module")
def phases(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Phase]:
    """Each case is a host of one run; the one named dry has a dry run."""
    home = tmp_path_factory.mktemp("migrate")
    hosts = {}
    for name, case in CASES.items():
        for which, release in (("new", case.new), ("current", case.current)):
            if release:
                folder = home / name / "api/releases" / which
                folder.mkdir(parents=True)
                if release.msg:
                    answer = {"ran": [{"name": one, "changed": 0} for one in release.ran], "msg": release.msg}
                    write_files(folder, {"answer": answer, "status": str(release.status)})
        known = {"release": "new", "current": "current" if case.current else "", "reasons": case.reasons}
        hosts[name] = {**HERE, "platform_root": str(home / name), "platform_release": known, "migrate_phase": case.phase}
    role = {"name": "novacorrente.platform.api", "tasks_from": "migrate.yml", "rolespec_validate": False}
    run = {"gather_facts": False, "tasks": [{"ansible.builtin.include_role": role}]}
    plays = [{**run, "hosts": "dry", "check_mode": True}, {**run, "hosts": "all:!dry"}]
    write_files(home, {"bin/docker": DOCKER, "hosts.json": {"all": {"hosts": hosts}}, "play.json": plays})
    _code, shown = run_playbook(home, home / "play.json")

    # The last that is shown of a host is what it tells.
    told = {host: json.loads(answer).get("msg", "") for host, answer in re.findall(r"^\w+: \[(\w+)\][^\n]* => (\{.*?^\})", shown, re.MULTILINE | re.DOTALL)}
    counts = {host: (int(failed), int(changed)) for host, changed, failed in re.findall(r"^(\w+) +: ok=.* changed=(\d+) .* failed=(\d+)", shown, re.MULTILINE)}
    assert counts.keys() == CASES.keys(), shown
    asked = {name: home / name / "api/asked" for name in CASES}
    return {
        name: Phase(bool(failed), bool(changed), told.get(name, ""), asked[name].read_text().splitlines() if asked[name].exists() else [])
        for name, (failed, changed) in counts.items()
    }


def test_a_phase_runs_in_the_staged_release(phases: dict[str, Phase]) -> None:
    asked = ["releases/new/compose.yml --rm --no-deps -T --entrypoint python3 api -m app.migrations expand"]
    assert phases["changes"] == Phase(failed=False, changed=True, told="expand: 2-title-index: 1 changed", asked=asked)
    assert (phases["idle"].failed, phases["idle"].changed, phases["idle"].told) == (False, False, "migrate: Nothing was due.")


def test_a_dry_run_asks_no_release(phases: dict[str, Phase]) -> None:
    assert (phases["dry"].failed, phases["dry"].asked) == (False, [])


def test_a_release_whose_login_mongodb_gets_later_is_not_asked_yet(phases: dict[str, Phase]) -> None:
    assert (phases["login"].failed, phases["login"].asked) == (False, [])


def test_a_release_that_does_not_fit_is_an_error(phases: dict[str, Phase]) -> None:
    assert phases["misfit"].failed
    assert phases["misfit"].told == "plan: This release works with data of schema 1 to 1; the data has 2."


def test_a_release_without_migrations_is_judged_by_the_one_that_runs(phases: dict[str, Phase]) -> None:
    assert (phases["first"].failed, len(phases["first"].asked), phases["first"].told) == (False, 1, "expand: this release has no migrations.")
    assert (phases["older"].failed, len(phases["older"].asked)) == (False, 2)
    assert (phases["refused"].failed, phases["refused"].told) == (True, "expand: Choose a release of schema 2 or later.")
    assert phases["refused"].asked[1] == "releases/current/compose.yml --rm --no-deps -T --entrypoint python3 api -m app.migrations plan --of 1"


RUNNING = """#!/bin/bash
# Each member has a container that is named as what it runs, and answers by its schema.
cd "$(dirname "$0")/.."
case "$*" in
  ps*tier=neo4j*) ;;
  ps*tier=applier*) echo applier ;;
  ps*tier=api*) cat api-runs ;;
  "exec applier"*release) cat applier 2>/dev/null || { echo "python3: No module named app.migrations" >&2; exit 1; } ;;
  "exec api"*release) echo '{"schema": 2}' ;;
  "exec api"*"contract --running"*) words="$*"; echo "${words##*running }" >>contracted; echo '{"ran": [{"name": "2-close"}], "msg": "2-close: 0 changed"}' ;;
  *) exit 99 ;;
esac
"""


@pytest.mark.skipif(not (REPOSITORY / "playbooks/internal/open.yml").exists(), reason="the platform's lock is not there yet")
def test_contracting_asks_all_members_what_they_run(tmp_path: pathlib.Path) -> None:
    hosts = {"api": {"hosts": {"app1": {}, "app2": {}}}, "neo4j": {"hosts": {"data1": {}}}, "ops": {"hosts": {"ops1": {}}}}
    inventory = {"all": {"vars": {**HERE, "platform_root": str(tmp_path)}, "children": hosts}}
    write_files(tmp_path, {"bin/docker": RUNNING, "api-runs": "api\n", "hosts.json": inventory})

    def contract(*arguments: str) -> tuple[int, str]:
        return run_playbook(tmp_path, "playbooks/contract.yml", *arguments)

    contracted = tmp_path / "contracted"
    code, output = contract()
    assert (code != 0, "-e contract_confirm=novacorrente" in output, contracted.exists()) == (True, True, False), output
    code, output = contract("-e", "contract_confirm=novacorrente")
    assert (code != 0, "verified by a restore" in output, contracted.exists()) == (True, True, False), output
    confirmed = ("-e", "contract_confirm=novacorrente", "-e", "without_backup=tested")
    code, output = contract(*confirmed)
    assert (code, contracted.read_text()) == (0, "2 1 2 1 2 1\n"), output  # each host finds both; the applier has no migrations: schema 1
    contracted.unlink()
    (tmp_path / "api-runs").write_text("")
    code, output = contract(*confirmed)
    assert (code != 0, "app1: The API does not run" in output, contracted.exists()) == (True, True, False), output
    # Nobody has to wait for the lock of a run that was refused.
    assert not (tmp_path / "journal/lock.json").exists()
