# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals that ask for a decision: ordinary projects meet none, the printed line goes on, and a recovery passes."""

import shutil

import pytest
import yaml
from ansible.template import Templar
from new_projects import THREE, new_project
from owner_system import IMAGES, System, copy_with_answers, reference
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES, code_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import accept_risks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.run import Validation

SERVICES = "postgresql,mongodb,redis,neo4j"
SITE = {"image": reference("shop"), "hosts": "app", "port": 80, "routes": ["/"], "uses": ["redis"]}
OTHER = {**SITE, "image": reference("blog"), "routes": ["/blog"]}
ACCEPTABLE = [name for name, code in CODES.items() if code.is_decision and code.acceptable]
# Redis restarts when an account's rules change. These are those of 8ef605b1.
RULES = "~* resetchannels &* -@all +@all -@admin -@dangerous +info +role +keys +sort +sort_ro"
RULES += " -move -select +select|7 -copy +flushdb"


def validation(path, **more):
    system = System(path)
    variables = {**system.hostvars.raw_get(system.groups["all"][0]), "hostvars": system.hostvars, **more}
    return Validation(variables, Templar(system.loader, variables), system.loader, only_checks=True)


def asked(result):
    """Returns the decisions that stop the run. These projects have no vault, which gives other errors."""
    assert result["hosts"], result["report"]
    errors = [each for each in result["findings"] if each["level"] == "error"]
    return [(each["code"], each["variable"]) for each in errors if code_of(each["code"]).is_decision]


def project(folder, apps, **answers):
    path = new_project(folder, services=SERVICES, **answers)
    write_files(path, {"group_vars/all/apps.yml": {"platform_apps": apps}})
    return path


@pytest.mark.parametrize("answers", [{}, {"hosts": THREE}], ids=["one host", "three hosts"])
def test_a_new_project_meets_none_and_neither_do_all_recipes_together(tmp_path, answers):
    path = new_project(tmp_path, services=SERVICES, **answers)
    file = path / "group_vars/all/apps.yml"
    assert asked(validation(path).of_inventory(online=False)) == []
    apps = {}
    for recipe in REPOSITORY.glob("examples/*/apps.yml"):
        apps.update(yaml.safe_load(recipe.read_text())["platform_apps"])
    file.write_text(yaml.safe_dump({"platform_apps": apps}))
    locked = path / "group_vars/all/images.yml"
    images = yaml.safe_load(locked.read_text())["platform_images"]
    images.update({name: reference(name) for app in apps for name in (app, f"app-{app}")})
    locked.write_text(yaml.safe_dump({"platform_images": images}))
    checks = validation(path)
    checked = checks.of_inventory(online=False)
    assert asked(checked) == [] and "APP_CHANNELS_SHARED" not in checked["report"]
    assert checked["applications"].keys() == apps.keys()


@pytest.mark.parametrize("name", ["prod", "staging", "thirteen-hosts.yml", "lab"])
def test_the_inventories_meet_none(tmp_path, name):
    if name == "lab":
        source = REPOSITORY / "inventories/lab"
        path = shutil.copytree(source, tmp_path / "copy", ignore=shutil.ignore_patterns("vault.yml", ".platform"))
    else:
        path = copy_with_answers(tmp_path, *(("prod", name) if "." in name else (name,)))
        write_files(path, {"group_vars/all/made.yml": {"platform_images": IMAGES}})
    assert asked(validation(path).of_inventory(online=False)) == []


@pytest.mark.parametrize("file", sorted(REPOSITORY.glob("molecule/*/platform.yml")), ids=lambda file: file.parent.name)
def test_the_molecule_scenarios_meet_none(tmp_path, file):
    scenario, path = yaml.safe_load(file.read_text()), copy_with_answers(tmp_path)
    hosts = {name: {"ansible_host": f"192.0.2.{number}"} for name, number in scenario["hosts"].items()}
    content = yaml.safe_load((path / "hosts.yml").read_text())
    groups = {group: {"hosts": dict.fromkeys(hosts)} for group in scenario["groups"]}
    content["all"].update(hosts=hosts, children=groups)
    settings = {"platform_images": IMAGES, "platform_state_hosts": list(hosts), **scenario.get("settings", {})}
    write_files(path, {"hosts.yml": content, "group_vars/all/overlay.yml": settings})
    assert asked(validation(path).of_inventory(online=False)) == []


def test_shared_channels_are_refused_until_the_entries_say_so(tmp_path):
    checked = validation(project(tmp_path / "silent", {"shop": SITE, "blog": OTHER})).of_inventory(online=False)
    refused = [("APP_CHANNELS_SHARED", f"platform_apps.{name}.uses.redis.channels") for name in ("blog", "shop")]
    assert asked(checked) == refused and "write channels: shared" in checked["report"]
    said = {"uses": {"redis": {"channels": "shared"}}}
    path = project(tmp_path / "said", {"shop": {**SITE, **said}, "blog": {**OTHER, **said}})
    assert asked(validation(path).of_inventory(online=False)) == []


def test_the_account_of_an_application_stays_as_it_was_unless_it_gives_up_its_channels(tmp_path):
    options = {"silent": {}, "shared": {"channels": "shared"}, "none": {"channels": "none"}}
    worker = {"image": reference("shop"), "hosts": "app"}
    apps = {name: {**worker, "uses": {"redis": {"database": 7, **own}}} for name, own in options.items()}
    system = System(project(tmp_path, apps, settings={"platform_app_secret": "the seed of the passwords"}))
    accounts = system.evaluate("redis", "{{ query('novacorrente.platform.app_accounts', 'redis') }}")
    rules = {account["name"]: account["rules"] for account in accounts}
    assert rules == {"app_silent": RULES, "app_shared": RULES, "app_none": f"{RULES} resetchannels"}


def test_the_printed_lines_go_on_and_keep_the_data_and_a_recovery_needs_none(tmp_path):
    site = {**SITE, "uses": ["redis", "neo4j"], "volumes": {"media": "/media"}}
    beat = {**site, "port": None, "routes": None, "command": "celery beat"}
    path = project(tmp_path / "before", {"shop": site, "tasks": beat}, hosts=THREE)
    before = validation(path).of_inventory(online=False)
    codes = {"APP_SINGLETON", "APP_VOLUME_APART", "APP_KEYS_APART", "APP_CHANNELS_SHARED", "APP_GRAPH_SHARED"}
    assert {code for code, _variable in asked(before)} == codes
    for line in ("singleton: true", "per_host: true", "add from: tasks", "database to tasks", "graph: shared"):
        assert line in before["report"]
    recovery = validation(path, __validate_as_deployed=True).of_inventory(online=False)
    assert asked(recovery) == [] and all(f"WARNING {code}" in recovery["report"] for code in codes)

    volume = {"path": "/media", "per_host": True}
    uses = {"redis": {"channels": "shared"}, "neo4j": {"graph": "shared"}}
    site.update(uses=uses, volumes={"media": volume})
    beat.update(uses={**uses, "redis": {**uses["redis"], "database": "tasks"}})
    beat.update(volumes={"media": {**volume, "from": "tasks"}})
    path = project(tmp_path / "after", {"shop": site, "tasks": {**beat, "singleton": True}}, hosts=THREE)
    after = validation(path).of_inventory(online=False)
    assert asked(after) == []
    for name, record in before["applications"].items():
        kept = after["applications"][name]["data"]
        assert [item["what"] for item in record["data"]] == [item["what"] for item in kept]


@pytest.mark.parametrize("code", [*ACCEPTABLE, "OWN_ZONE_LOSS"])
def test_a_refusal_that_can_be_accepted_says_how(code):
    findings = Findings()
    findings.add(code, "It is so.", "node1", fix="Change it.")
    (refused,) = accept_risks(findings.sorted(), {"node1": {}})
    assert refused.level == "error"
    assert refused.fix == f"Change it. If it is meant, add {code} to platform_accept_risks."
    (accepted,) = accept_risks(findings.sorted(), {"node1": {"platform_accept_risks": [code]}})
    assert accepted.level == "warning" and accepted.accepted_risk
