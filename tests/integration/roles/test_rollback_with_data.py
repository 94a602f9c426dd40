# SPDX-License-Identifier: GPL-3.0-or-later
"""How rollback_with_data.yml ends. Docker and the backup program are stand-ins."""

import json

import pytest
from plays import HERE, MARKED, run_playbook, write_files

POINT = {"name": "r2", "apps": ["job"], "sets": {"job": "r1"}, "coming": {}, "data": {"mongodb": ["job"]}}
POINT.update(began=0, time=1, problems=[])
PROGRAM = """#!/bin/sh
test "$1" != after-restore || {{ echo '{{"lines": []}}'; exit; }}
case "$2" in
  *'"return"'*) cat > {home}/logins; ls {home}/held > {home}/marked; echo '{answer}' ;;
  *) echo '{points}' ;;
esac
"""
# It has one container, that of the release which Compose has started last.
DOCKER = """#!/bin/sh
cd {home}
case "$*" in
  *" up "*) test ! -e crashes || {{ echo It crashes >&2; exit 1; }}; basename "$5" > runs ;;
  ps*--quiet*) echo job ;;
  "container inspect"*) cat inspected ;;
  ps*) sed "s/RELEASE/$(cat runs)/" container ;;
  inspect*Health*|inspect*State}}*) echo '["/job", 0, {{"Status": "running"}}]' ;;
  inspect*) echo "/job $(date -u +%FT%T).0Z" ;;
esac
"""
LABELS = "novacorrente.tier=job,novacorrente.release=RELEASE,com.docker.compose.project=job"
CONTAINER = {"Names": "job", "State": "running", "Status": "Up", "Labels": f"{LABELS},com.docker.compose.service=proxy"}
INSPECTED = {"Id": "job", "Name": "/job", "Image": "job", "Config": {}}
INSPECTED["State"] = {"Status": "running", "StartedAt": "2026-01-01T00:00:00Z", "ExitCode": 0, "OOMKilled": False}
UNDO = json.dumps({"undo": {**POINT, "name": "r3"}, "days": 14})


def platform(home, answer):
    apps = {"job": {"image": "r/job:1", "hosts": "ops", "schedule": "0 3 * * *", "uses": ["mongodb"]}}
    variables = {**HERE, "platform_root": str(home), "platform_name": "test", "platform_apps": apps}
    variables.update(mongodb_admin_password="the-secret", rollout_gate_deadline=20)
    groups = {name: {"hosts": {"ops1": {}}} for name in ("ops", "backup", "mongodb")}
    files = {"bin/systemctl": "#!/bin/sh\n", "bin/docker": DOCKER.format(home=home), "container": CONTAINER}
    files.update({"runs": "new", "marked": "", "inspected": [INSPECTED]})
    files["bin/platform-backup"] = PROGRAM.format(home=home, answer=answer, points=json.dumps({"points": [POINT]}))
    record = {"images": [], "services": ["proxy"], "owner": "0", "slots": None}
    files.update({f"job/releases/{name}/.record": record for name in ("old", "new")})
    files["job/proven.json"] = [{"set": "r2", "release": "new"}, {"set": "r1", "release": "old"}]
    files["job/staged.json"] = {"release": "new"}
    write_files(home, {"hosts.json": {"all": {"vars": variables, "children": groups}}, **MARKED, **files})
    (home / "job/current").symlink_to("releases/new")


def play(home, confirm="test"):
    """Returns the exit code, the output, and whether the job was held during the exchange and is held now."""
    asked = f"rollback_app=job restore_confirm={confirm} probe_reports={home}/reports/run"
    code, shown = run_playbook(home, "playbooks/rollback_with_data.yml", "-vvv", "-e", asked)
    assert "from 1970-01-01T00:00:00Z until now" in shown and not (home / "journal/lock.json").exists(), shown[-5000:]
    assert "the-secret" not in shown and (not confirm or "the-secret" in (home / "logins").read_text())
    return code, shown, ("job" in (home / "marked").read_text(), (home / "held/job").exists())


@pytest.mark.parametrize(
    ("confirm", "answer", "said", "held"),
    [
        pytest.param("", "", "-e restore_confirm=test", (False, False), marks=pytest.mark.rare),
        ("test", '{"unchanged": "FULL: no room"}', "keep their releases and data", (True, False)),
        pytest.param("test", "FAILED: partly restored", "--point r2`", (True, True), marks=pytest.mark.rare),
    ],
    ids=["not confirmed", "nothing replaced", "half replaced"],
)
def test_the_hold_stays_only_if_data_may_be_half_replaced(tmp_path, confirm, answer, said, held):
    platform(tmp_path, answer)
    code, shown, found = play(tmp_path, confirm)
    assert code != 0 and said in shown and found == held, shown[-5000:]
    assert (tmp_path / "runs").read_text().strip() == "new"


@pytest.mark.parametrize("crashes", [False, True])
def test_the_hold_ends_after_the_start_of_the_old_release(tmp_path, crashes):
    platform(tmp_path, UNDO)
    write_files(tmp_path, {"crashes": ""} if crashes else {})
    code, shown, held = play(tmp_path)
    assert (code != 0, held) == (crashes, (True, False)) and "--with-data --point r3" in shown, shown[-5000:]
    assert ("It crashes" in shown, "deploy`" in shown) == (crashes, crashes), shown[-5000:]
    assert (tmp_path / "runs").read_text().strip() == ("new" if crashes else "old")


@pytest.mark.parametrize(("app", "key"), [("job", "point"), ("other", "refusal")])
def test_the_point_is_chosen_without_the_lock(tmp_path, app, key):
    platform(tmp_path, UNDO)
    asked = f"rollback_app={app} plan_file={tmp_path}/choice.json"
    code, shown = run_playbook(tmp_path, "playbooks/internal/choose_point.yml", "-e", asked)
    assert code == 0 and key in json.loads((tmp_path / "choice.json").read_text()), shown
    assert [file.name for file in (tmp_path / "journal").iterdir()] == ["format.json"]
