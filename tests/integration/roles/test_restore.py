# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks of backups as ansible-playbook runs them, with this machine as the backup host, whose connection can be lost."""

from __future__ import annotations

import fnmatch
import json
import pathlib
import time
import typing as t

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from plays import HERE, NOWHERE, PASSWORD, REPOSITORY, own_sequence, run_playbook, sequence, write_files

SSH = """#!/bin/sh
for command; do :; done
cd "$(dirname "$0")/.."
[ -e lost ] || sh -c "$command"
[ ! -e lost ] || exit 255
"""
DRILLS = "platform-backup-drill*"  # units that a restore ends
SYSTEMS = ["minio", "redis", "mongodb"]


def test_the_platform_stays_locked_where_a_restore_may_go_on(tmp_path: pathlib.Path) -> None:
    variables = {**HERE, "platform_root": str(tmp_path), "platform_name": "test", "minio_root_password": "m", "redis_admin_password": "r"}
    away = {"ansible_connection": "ssh"}
    groups = {"ops": {"hosts": {"ops1": {}}}, "minio": {"hosts": {"data1": {}}}, "redis": {"hosts": {"data1": {}}}, "backup": {"hosts": {"backup1": away}}}
    inventory = {"all": {"vars": variables, "children": groups}}
    write_files(tmp_path, {"hosts.json": inventory, "bin/ssh": SSH, "bin/platform-backup": f"#!/bin/sh\ncat > /dev/null\ntouch {tmp_path}/lost\n"})
    write_files(tmp_path, {"bin/systemctl": f'#!/bin/sh\necho "$@" >> {tmp_path}/asked\n'})
    code, shown = run_playbook(tmp_path, "playbooks/restore.yml", "-e", "restore_tier=minio restore_to=newest restore_confirm=test")
    run = json.loads((tmp_path / "journal/lock.json").read_text(encoding="utf-8"))["run"]
    assert code != 0
    assert f"stop {DRILLS}.service" in (tmp_path / "asked").read_text(encoding="utf-8")
    assert "The connection to backup1 was lost during the restore" in shown
    assert f"playbooks/repair.yml -e repair_lock={run}" in shown
    # The process of the first run is gone, and that says nothing here.
    code, shown = run_playbook(tmp_path, "playbooks/internal/open.yml")
    assert (code != 0, "Another rollout works on this platform" in shown) == (True, True), shown
    (tmp_path / "lost").unlink()
    code, shown = run_playbook(tmp_path, "playbooks/repair.yml", "-e", f"repair_lock={run}")
    assert (code, (tmp_path / "journal/lock.json").exists()) == (0, False), shown
    # Where the host is silent from the beginning, nothing can go on there.
    (tmp_path / "lost").touch()
    code, shown = run_playbook(tmp_path, "playbooks/restore.yml", "-e", "restore_tier=minio restore_to=newest restore_confirm=test")
    assert (code != 0, "backup1 cannot be reached, so that no restore was begun" in shown) == (True, True), shown
    assert not (tmp_path / "journal/lock.json").exists()


@pytest.mark.parametrize("playbook", ["restore", pytest.param("rebuild", marks=pytest.mark.rare)])
def test_nothing_is_replaced_unless_the_applications_have_stopped(tmp_path, playbook):
    apps = {"nightly": {"image": "r/job:1", "hosts": "ops", "schedule": "0 3 * * *", "uses": ["redis"]}}
    variables = {**HERE, "platform_root": str(tmp_path), "redis_admin_password": "r", "platform_apps": apps}
    variables["redis_separate_databases"] = True
    groups = {name: {"hosts": {"ops1": {}}} for name in ("ops", "backup", "redis")}
    refusal = '[ "$*" != "stop platform-job-nightly.service" ] || { echo It hangs >&2; exit 1; }'
    programs = {"bin/systemctl": f"#!/bin/sh\n{refusal}\n"}
    programs["bin/platform-backup"] = f"#!/bin/sh\ncat > {tmp_path}/input-of-$1\n"
    write_files(tmp_path, {"hosts.json": {"all": {"vars": variables, "children": groups}}, **programs})
    write_files(tmp_path, {"backup/repositories/backup/config": "", "redis/releases/one": ""})
    asked = "restore_tier=redis restore_to=newest restore_confirm=novacorrente"
    code, shown = run_playbook(tmp_path, f"playbooks/{playbook}.yml", "-e", asked)
    assert code != 0 and not (tmp_path / "input-of-restore").exists(), shown
    assert "ops1 could not be stopped: It hangs" in shown, shown
    assert "Stop each member" not in shown and not (tmp_path / "journal/lock.json").exists(), shown


def redis_platform(home, **more):
    """The backup program notes its arguments and its input."""
    secret = VaultLib().encrypt("the-secret", VaultSecret(PASSWORD.encode())).decode()
    variables = {**HERE, "platform_root": str(home), "redis_admin_password": {"__ansible_vault": secret}, **more}
    groups = {name: {"hosts": {"ops1": {}}} for name in ("ops", "backup", "redis")}
    files = {"bin/systemctl": "#!/bin/sh\n"}
    noting = f'echo "$PLATFORM_BACKUP_OUTPUT $*" >> {home}/asked\ncat > {home}/input\n'
    files["bin/platform-backup"] = f"#!/bin/sh\n{noting}echo Redis is back.\n"
    write_files(home, {"hosts.json": {"all": {"vars": variables, "children": groups}}, "asked": "", **files})


def test_a_recovery_gives_its_options_and_reads_the_report(tmp_path):
    redis_platform(tmp_path)
    options = {"restore_tier": "redis", "restore_to": "newest", "restore_safety_copy": False, "restore_recovers": True}
    report = {"debug": {"msg": "Ended with {{ restore_done.rc }}: {{ restore_done.stdout }}"}}
    plays = [{"import_playbook": str(REPOSITORY / "playbooks/restore.yml"), "vars": options}]
    write_files(tmp_path, {"play.json": [*plays, {"hosts": "backup", "gather_facts": False, "tasks": [report]}]})
    asked = "restore_confirm=novacorrente restore_only='a *'"
    code, shown = run_playbook(tmp_path, tmp_path / "play.json", "-vvv", "-e", asked)
    assert code == 0 and "Ended with 0: Redis is back." in shown, shown[-5000:]
    expected = "text restore redis --into-place --only a * --no-safety-copy --recovery\n"
    assert (tmp_path / "asked").read_text() == expected
    assert "the-secret" in (tmp_path / "input").read_text() and "the-secret" not in shown


@pytest.mark.parametrize("problems", [[], ["shop has not started."]])
def test_the_report_as_json_is_shown_also_if_the_run_fails_after_the_restore(tmp_path, problems):
    redis_platform(tmp_path)
    more = f"Ending.record_update = lambda self: self.engine.run.record.problems.extend({problems})"
    plays = [{"import_playbook": str(REPOSITORY / "playbooks/restore.yml")}]
    write_files(tmp_path, {"play.json": plays, **own_sequence("[]", more)})
    asked = "restore_tier=redis restore_to=newest restore_confirm=novacorrente restore_json=true"
    code, shown = run_playbook(tmp_path, tmp_path / "play.json", "-e", asked)
    assert (code != 0, shown.count('"msg": "Redis is back."')) == (bool(problems), 1), shown


def test_check_mode_restores_nothing(tmp_path):
    apps = {"job": {"image": "r/job:1", "hosts": "ops", "schedule": "0 3 * * *", "uses": ["redis"]}}
    redis_platform(tmp_path, platform_apps=apps)
    asked = "restore_tier=redis restore_to=newest restore_confirm=novacorrente"
    code, shown = run_playbook(tmp_path, "playbooks/restore.yml", "--check", "-e", asked)
    assert (code, (tmp_path / "asked").read_text(), "stay held" in shown) == (0, "", False), shown


def test_nothing_is_replaced_unless_the_applications_in_a_cluster_have_stopped(tmp_path):
    clusters = {"prod": {"kubeconfig": f"{tmp_path}/missing", "addresses": ["192.0.2.1"]}}
    apps = {"shop": {"image": "r/shop:1", "kubernetes": "prod", "port": 8000, "uses": ["redis"]}}
    redis_platform(tmp_path, platform_apps=apps, platform_kubernetes=clusters)
    asked = "restore_tier=redis restore_to=newest restore_confirm=novacorrente"
    code, shown = run_playbook(tmp_path, "playbooks/restore.yml", "-e", asked)
    assert code != 0 and "ops1 could not be stopped: Cluster prod: " in shown, shown
    assert "--into-place" not in (tmp_path / "asked").read_text() and not (tmp_path / "journal/lock.json").exists()
    assert not list((tmp_path / "held").iterdir())


def test_a_restore_that_cannot_be_done_is_refused_before_the_lock(tmp_path: pathlib.Path) -> None:
    groups = {name: {"hosts": {"ops1": {}}} for name in ("backup", "mongodb")}
    write_files(tmp_path, {"hosts.json": {"all": {"vars": {**HERE, "platform_root": str(tmp_path)}, "children": groups}}})
    code, shown = run_playbook(tmp_path, "playbooks/restore.yml", "-e", "restore_tier=redis restore_to=newest restore_confirm=novacorrente")
    assert (code != 0, (tmp_path / "journal").exists()) == (True, False)
    assert "restore_tier names 'redis', of which this platform has no backup. Accepted are one or more of mongodb," in shown


@pytest.mark.rare
def test_a_restore_comes_to_its_end_where_a_host_of_the_graph_is_lost(tmp_path: pathlib.Path) -> None:
    """It is the first of a cluster, which the next one configures."""
    secrets = {"mongodb_admin_password": "a", "minio_root_password": "m", "redis_admin_password": "r", "neo4j_password": "n"}
    variables = {**HERE, **secrets, "platform_root": str(tmp_path), "neo4j_applier": True}
    variables["neo4j_edition"] = "enterprise"
    groups = {name: {"hosts": {"ops1": {}}} for name in ("ops", "backup", *SYSTEMS)}
    groups["neo4j"] = {"hosts": {"data1": NOWHERE, "data2": {}}}
    inventory = {"all": {"vars": variables, "children": groups}}
    write_files(tmp_path, {"hosts.json": inventory, **{f"bin/{name}": "#!/bin/sh\ncat > /dev/null\n" for name in ("platform-backup", "systemctl")}})
    write_files(tmp_path, {"bin/docker": '#!/bin/sh\ncat > /dev/null\n[ "$1" != ps ] || echo applier-applier-1\n'})
    code, shown = run_playbook(tmp_path, "playbooks/restore.yml", "-e", "restore_tier=mongodb restore_to=newest restore_confirm=novacorrente")
    assert (code != 0, (tmp_path / "journal/lock.json").exists()) == (True, False), shown
    assert "data1 cannot be reached, so what runs there was not checked" in shown
    assert "data1" in json.loads((tmp_path / "journal/desired.json").read_text())["stale"]["neo4j"]
    assert "Configure users, constraints and indexes" in shown


@pytest.mark.parametrize("is_first", [False, True])
def test_a_drill_by_hand_can_be_ended_and_has_then_proven_nothing(tmp_path: pathlib.Path, is_first: bool) -> None:
    run = f"""#!/bin/sh
while [ "${{1#--}}" != "$1" ]; do echo "$1" >> {tmp_path}/options; shift; done
exec "$@"
"""
    inventory = {"all": {"vars": {**HERE, "platform_root": str(tmp_path)}, "children": {"backup": {"hosts": {"ops1": {}}}}}}
    reports = {f"{home}/{name}": "All is well." for home in ("backup/reports", ".platform/reports/restore-drill") for name in ("latest.md", "index.html")}
    programs = {"bin/systemd-run": run, "bin/platform-backup": "#!/bin/sh\necho\n"}
    write_files(tmp_path, {"hosts.json": inventory, **programs, **({} if is_first else reports)})
    code, shown = run_playbook(tmp_path, "playbooks/restore_drill.yml")
    options = dict(line.split("=") for line in (tmp_path / "options").read_text(encoding="utf-8").split() if "=" in line)
    assert fnmatch.fnmatch(options["--unit"], DRILLS)
    assert code != 0 and "The drill was ended" in shown and "All is well." not in shown, shown
    assert not (tmp_path / ".platform/verified_backup.json").exists()


def test_a_person_is_told_that_no_backup_was_made(tmp_path: pathlib.Path) -> None:
    answer = {"minio": {"kept": 1}, "redis": {"deferred": "A rollout works on redis."}}
    inventory = {"all": {"vars": HERE, "children": {"backup": {"hosts": {"ops1": {}}}}}}
    write_files(tmp_path, {"hosts.json": inventory, "bin/platform-backup": f"#!/bin/sh\necho '{json.dumps(answer)}'\n"})
    code, shown = run_playbook(tmp_path, "playbooks/backup.yml")
    assert code != 0 and "No backup was made of redis. A rollout works on redis." in shown, shown
    assert ("Backed up minio to 1 repository." in shown, "Backed up redis" in shown) == (True, False), shown


NOW = time.time()


@pytest.mark.parametrize(
    ("there", "earlier", "asked", "missing"),
    [
        (SYSTEMS, {"minio": None, "redis": None, "mongodb": NOW - 90000}, "redis", ["minio", "redis"]),
        (["minio", "redis"], {}, "mongodb", ["mongodb"]),
        ([], dict.fromkeys(SYSTEMS, NOW), "", SYSTEMS),
    ],
    ids=["repeated for one system", "one system, the others serve", "the next disaster"],
)
def test_a_recovery_knows_what_is_back(tmp_path: pathlib.Path, there: list[str], earlier: dict[str, t.Any], asked: str, missing: list[str]) -> None:
    """What is back is left as it is, as people have written since; what is missing stays so until its data are there."""
    # These hosts would not pass validation, so it leaves out the other checks and the deployment.
    more = "Recovery.building = lambda self: [self.check_confirmation, self.note_missing]"
    write_files(tmp_path, own_sequence("known('recovery', site, engine)", more))
    plays = [sequence("own")]
    groups = {name: {"hosts": {"data1": {}}} for name in SYSTEMS}
    # The first has lost its repository.
    backup = {"ops1": {}, "ops2": {"platform_root": f"{tmp_path}/second"}}
    inventory = {"all": {"vars": {**HERE, "platform_root": str(tmp_path)}, "children": {**groups, "backup": {"hosts": backup}}}}
    files = {f"{name}/current": "" for name in there}
    write_files(
        tmp_path, {"hosts.json": inventory, "play.json": plays, "bin/systemctl": "#!/bin/sh\n", "second/backup/repositories/backup/config": "", **files}
    )
    if earlier:
        write_files(tmp_path, {"backup/recovery.json": earlier})
    code, shown = run_playbook(
        tmp_path, tmp_path / "play.json", "-e", json.dumps({"restore_confirm": "novacorrente", **({"restore_tier": asked} if asked else {})})
    )
    assert code == 0, shown
    found = json.loads((tmp_path / "backup/recovery.json").read_text(encoding="utf-8"))
    assert [name for name in SYSTEMS if not found[name]] == missing


@pytest.mark.parametrize("problems", [[], ["data1: the disk is full"]])
def test_no_host_goes_on_after_a_first_phase_that_failed(tmp_path: pathlib.Path, problems: list[str]) -> None:
    variables, groups = {**HERE, "platform_root": str(tmp_path)}, {"redis": {"hosts": {"data1": {}, "data2": {}}}}
    inventory = {"all": {"vars": variables, "hosts": {"leaving": {}}, "children": groups}}
    tasks = [{"set_fact": {"rollout_problems": problems}}, {"fail": {}, "when": bool(problems)}]
    plays = [
        {"import_playbook": str(REPOSITORY / "playbooks/internal/open.yml")},
        {"hosts": "all", "gather_facts": False, "tasks": [{"block": tasks, "when": "inventory_hostname == 'data1'"}]},
        {"import_playbook": str(REPOSITORY / "playbooks/internal/close.yml")},
        {"hosts": "data2,leaving", "gather_facts": False, "tasks": [{"debug": {"msg": "second phase"}}]},
    ]
    write_files(tmp_path, {"hosts.json": inventory, "play.json": plays})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert (code == 0, "second phase" in shown) == (not problems, not problems), shown


def test_a_backup_that_fails_ends_with_its_cause(tmp_path: pathlib.Path) -> None:
    answer, cause = {"minio": {"kept": 1}, "redis": {"kept": 0}}, "redis: GONE: The repository does not answer"
    inventory = {"all": {"vars": HERE, "children": {"backup": {"hosts": {"ops1": {}}}}}}
    program = f"#!/bin/sh\necho '{json.dumps(answer)}'\necho '{cause}' >&2\nexit 1\n"
    write_files(tmp_path, {"hosts.json": inventory, "bin/platform-backup": program})
    code, shown = run_playbook(tmp_path, "playbooks/backup.yml")
    assert code != 0 and cause in shown and "Backed up minio" in shown and "stdout_lines" not in shown, shown
