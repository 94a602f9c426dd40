# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks that are refused stop nothing, and the others stop callers first. Scripts stand in for the programs."""

import json
import time

from plays import HERE, MARKED, NOWHERE, REPOSITORY, run_playbook, write_files

POINT = {"name": "r2", "apps": ["job"], "sets": {"job": "r1"}, "coming": {}, "data": {"mongodb": ["job"]}}
POINT.update(began=0, time=1, problems=[])
PROGRAM = """#!/bin/sh
case "$*" in
  check*) cat > /dev/null; echo '{refusal}' >&2; exit 2 ;;
  restore*) cat > /dev/null; echo restore >> {home}/done ;;
  *'"try"'*) cat > /dev/null; echo '{{"problem": "{refusal}"}}' ;;
  point*) echo '{points}' ;;
esac
"""


def platform(home, refusal, **more_hosts):
    apps = {"job": {"image": "r/job:1", "hosts": "ops", "schedule": "0 3 * * *", "uses": ["redis", "mongodb"]}}
    variables = {**HERE, "platform_root": str(home), "redis_admin_password": "r", "platform_apps": apps}
    groups = {name: {"hosts": {"ops1": {}}} for name in ("ops", "backup", "redis", "mongodb")}
    variables["mongodb_admin_password"] = "m"
    groups["redis"]["hosts"].update(more_hosts)
    noting = f"test ! -e {home}/held/job || echo hold >> {home}/done; echo stop >> {home}/done"
    files = {"bin/systemctl": f'#!/bin/sh\ncase "$*" in *drill*) ;; stop*) {noting} ;; esac\n'}
    files["bin/docker"] = '#!/bin/sh\ncase "$*" in *gone*) echo manifest unknown >&2; exit 1 ;; esac\n'
    files["bin/platform-backup"] = PROGRAM.format(home=home, refusal=refusal, points=json.dumps({"points": [POINT]}))
    files.update({"done": "", "backup/repositories/backup/config": ""})
    write_files(home, {"hosts.json": {"all": {"vars": variables, "children": groups}}, **files})


def play(home, playbook, options):
    code, shown = run_playbook(home, f"playbooks/{playbook}.yml", "-e", f"restore_confirm=novacorrente {options}")
    marked = ["hold"] * (home / "held").exists()
    return code, shown, list(dict.fromkeys([*(home / "done").read_text().split(), *marked]))


def test_a_restore_that_is_not_checked_goes_on_after_the_hold(tmp_path):
    platform(tmp_path, "invalid choice: check")
    code, shown, done = play(tmp_path, "restore", "restore_tier=redis restore_to=newest restore_check=false")
    assert (code, done) == (0, ["hold", "stop", "restore"]), shown
    assert not (tmp_path / "journal/lock.json").exists()


def test_a_rollback_with_data_to_a_lost_image_stops_nothing(tmp_path):
    platform(tmp_path, "NO_ROOM")
    record = {"images": ["r/gone:1"], "services": ["proxy"], "owner": "0", "slots": None}
    files = {f"job/releases/{name}/.record": record for name in ("old", "new")}
    files["job/proven.json"] = [{"set": "r2", "release": "new"}, {"set": "r1", "release": "old"}]
    write_files(tmp_path, {**files, **MARKED, "job/staged.json": {"release": "new"}})
    (tmp_path / "job/current").symlink_to("releases/new")
    code, shown, done = play(tmp_path, "rollback_with_data", "rollback_app=job")
    assert code != 0 and "manifest unknown" in shown and done == [], shown
    assert not (tmp_path / "journal/lock.json").exists()


def test_a_rebuild_with_a_faulty_inventory_stops_nothing(tmp_path):
    platform(tmp_path, "")
    write_files(tmp_path, {"redis/current": "", **MARKED})
    code, shown, done = play(tmp_path, "rebuild", "restore_tier=redis")
    assert code != 0 and "redis_admin_password" in shown and done == [], shown


def test_a_recovery_without_a_host_stops_nothing(tmp_path):
    platform(tmp_path, "", data2=NOWHERE)
    code, shown, done = play(tmp_path, "disaster_recovery", "")
    assert code != 0 and "data2" in shown and done == [], shown


def test_a_recovery_on_empty_hosts_changes_nothing_until_it_knows_the_databases_of_redis(tmp_path):
    platform(tmp_path, "")
    code, shown, done = play(tmp_path, "disaster_recovery", "")
    assert code != 0 and "does not set redis_separate_databases" in shown and done == [], shown


def test_a_recovery_stops_nothing_under_the_lock_of_a_rollout(tmp_path):
    platform(tmp_path, "")
    holder = {"run": "r1", "user": "ana", "controller": "laptop", "machine": "other", "pid": 1, "pid_started": 1}
    write_files(tmp_path, {"journal/lock.json": {**holder, "since": time.time(), "heartbeat": 0}})
    code, shown, done = play(tmp_path, "disaster_recovery", "")
    assert code != 0 and "Another rollout works on this platform: ana" in shown and done == [], shown


def test_a_database_waits_for_its_caller_on_another_host(tmp_path):
    apps = {"db": {"image": "r/db:1", "hosts": "ops", "ports": [3306], "stateful": True}}
    apps["worker"] = {"image": "r/worker:1", "hosts": "app", "uses": ["db"]}
    groups = {"ops": {"hosts": {"ops1": {}}}, "app": {"hosts": {"app1": {}}}}
    hold = {"import_tasks": str(REPOSITORY / "playbooks/internal/tasks/hold.yml"), "vars": {"hold_apps": list(apps)}}
    files = {}
    files["bin/docker"] = f"""#!/bin/sh
case "$*" in
  ps*) echo "${{3##*=}} app" ;;
  "stop worker") sleep 1; echo worker >> {tmp_path}/stopped ;;
  "stop db") echo db >> {tmp_path}/stopped ;;
esac
"""
    files["play.json"] = [{"hosts": "all", "gather_facts": False, "roles": ["novacorrente.platform.platform"], "tasks": [hold]}]
    write_files(tmp_path, {"hosts.json": {"all": {"vars": {**HERE, "platform_apps": apps}, "children": groups}}, **files})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0 and (tmp_path / "stopped").read_text().split() == ["worker", "worker", "db", "db"], shown
