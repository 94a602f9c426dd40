# SPDX-License-Identifier: GPL-3.0-or-later
"""The job templates of the role awx against the playbooks that they start, and the checks of its settings."""

from __future__ import annotations

import dataclasses
import functools
import json
import pathlib
import re
import typing as t

import pytest
import yaml
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.doc_fragments.gate import ModuleDocFragment
from ansible_collections.novacorrente.platform.plugins.filter._for_roles import awx_objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.objects import HIDDEN, notification_differs, survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import playbook_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles, all_secrets

PLAYBOOKS = REPOSITORY / "playbooks"
DATA = read_yaml(str(REPOSITORY / "roles/awx/vars/main.yml"))
TEMPLATES, QUESTIONS = DATA["__awx_templates"], DATA["__awx_questions"]
SURVEYS = {name: {each["variable"]: each for each in survey(template, QUESTIONS)} for name, template in TEMPLATES.items()}
# They need no inventory, or write into its directory, which a job does not keep. A job's site.yml includes the escrow.
# No form offers to remove the platform.
NOT_FOR_JOBS = {"awx", "escrow", "images", "init", "lab", "remove", "rotate_secrets", "secrets"}
DEPLOYS = "rollout_sequence: (deployment|rolling update|one tier|move|recovery)"
ROLLS = f"{DEPLOYS}|rollout_sequence: (plan|rollback|maintenance|renewal)"
VALIDATES = "rollout_sequence: (validation|deployment|rolling update|recovery|rebuild)"
# Variables that a role or a plugin reads: the file that does, and the pattern by which a playbook gets there.
READ_ELSEWHERE = {
    "db_import_from": ("plugins/plugin_utils/_driver/sequences.py", "rollout_sequence: import"),
    **dict.fromkeys([*SURVEYS["test_release"], *SURVEYS["preview"]], ("plugins/action/_app_copy.py", "_app_copy:")),
    "platform_restart": ("roles/rollout/tasks/stage.yml", "rollout_sequence: (rolling update|one tier|deployment)"),
    "rollout_policy": ("plugins/plugin_utils/_rollout/steps/calls.py", ROLLS),
    "rollout_forced_because": ("plugins/plugin_utils/_rollout/steps/calls.py", ROLLS),
    "deploy_overwrite": ("plugins/plugin_utils/_rollout/inventory/inputs.py", DEPLOYS),
    "recovery_point_skip": ("plugins/plugin_utils/_rollout/steps/recovery_point.py", DEPLOYS),
    "remove_apps": ("plugins/plugin_utils/_rollout/sequences/set_up.py", DEPLOYS),
    "rollback_failed_only": ("plugins/plugin_utils/_rollout/engine.py", "rollout_sequence: rollback$"),
    "rollback_to": ("plugins/plugin_utils/_rollout/engine.py", "rollout_sequence: rollback$"),
    "rollback_point": ("plugins/plugin_utils/_driver/sequences.py", "rollout_sequence: rollback with data"),
    "validate_online": ("plugins/plugin_utils/_driver/inspection.py", VALIDATES),
    "move_from": ("roles/move/tasks/check.yml", "tasks_from: check.yml"),
    "neo4j_rebuild_from": ("roles/neo4j/vars/main.yml", "tasks_from: rebuild.yml"),
    "neo4j_rebuild_outage": ("roles/neo4j/tasks/rebuild.yml", "tasks_from: rebuild.yml"),
}
PRIVATE = ed25519.Ed25519PrivateKey.generate()
KEY = PRIVATE.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()).decode()
LOCKED = PRIVATE.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.BestAvailableEncryption(b"Zq7")).decode()
PROD = {"name": "prod", "ssh_key": KEY}
GIVEN = {
    "awx_people": [],
    "awx_people_passwords": {},
    "awx_url": "https://awx.example.org/",
    "awx_token": "Zq7",
    "awx_image": "registry.example.org:5000/ee:1",
    "awx_project_url": "git@git.example.org:team/platform.git",
    "awx_environments": [{"name": "staging", "ssh_key": KEY}, PROD],
}
CA = "-----BEGIN CERTIFICATE-----"
CLUSTER = {"kubernetes_url": "https://cluster.example.org:6443", "kubernetes_token": "Zq7", "kubernetes_ca": CA}
HOOK = {"name": "hook", "type": "webhook", "url": "https://example.org/Zq7"}


def playbook_of(template: str) -> pathlib.Path:
    return PLAYBOOKS / f"{TEMPLATES[template].get('playbook', template)}.yml"


@functools.cache
def code_of(path: pathlib.Path) -> str:
    """A playbook with its imports and its files of variables, without comments, and without options.yml, which names the options of all playbooks."""
    plays = read_yaml(str(path))
    imported = [code_of(path.parent / play["import_playbook"]) for play in plays if not play.get("import_playbook", "options.yml").endswith("options.yml")]
    files = [path, *(PLAYBOOKS / "vars" / name for play in plays for name in play.get("vars_files", ()) if "/" not in name)]
    return "\n".join([*(re.sub(r"(?m)^\s*#.*|-e \w+=", "", file.read_text(encoding="utf-8")) for file in files), *imported])


def objects(**changes: t.Any) -> dict[str, t.Any]:
    return awx_objects({**GIVEN, **changes}, TEMPLATES, QUESTIONS)


def test_every_operator_playbook_has_a_template() -> None:
    assert {playbook_of(name) for name in TEMPLATES} == {path for path in PLAYBOOKS.glob("*.yml") if path.stem not in NOT_FOR_JOBS}
    assert {variable for questions in SURVEYS.values() for variable in questions} == set(QUESTIONS)


@pytest.mark.parametrize("template", TEMPLATES)
def test_the_playbook_reads_every_variable_of_its_survey(template: str) -> None:
    code = code_of(playbook_of(template))
    # These three read all the options of a restore.
    if re.search(r"rollout_sequence: (restore|rollback with data|recovery)|backups', 'options'", code):
        code += "".join(f"\nrestore_{field.name}" for field in dataclasses.fields(Options))
    for variable in SURVEYS[template]:
        file, way = READ_ELSEWHERE.get(variable, ("", ""))
        assert re.search(way, code, re.MULTILINE), variable
        reader = (REPOSITORY / file).read_text(encoding="utf-8") if file else code
        assert re.search(rf"\b{variable}\b", reader), variable


@pytest.mark.parametrize("template", TEMPLATES)
def test_a_survey_asks_for_what_its_playbook_needs(template: str) -> None:
    code = code_of(playbook_of(template))
    needed = {*re.findall(r"options_needed: \[(\w+)\]", code), *re.findall(r"- (\w+_confirm) \|", code)}
    assert needed <= {variable for variable, each in SURVEYS[template].items() if each["required"]}
    assert "options_no_tier" not in code or "tier" not in SURVEYS[template]


def test_the_choices_are_those_that_the_playbooks_accept() -> None:
    accepted = dict(playbook_options.CHOICES, preview_action=["list", "up", "down"])
    accepted["gate_phase"] = yaml.safe_load(ModuleDocFragment.DOCUMENTATION)["options"]["phase"]["choices"]
    assert {name: each["choices"] for name, each in QUESTIONS.items() if each.get("choices", ["true", "false"]) != ["true", "false"]} == accepted
    assert all(each["default"] in each["choices"] for each in QUESTIONS.values() if "choices" in each)


@pytest.mark.parametrize("template", [name for name in TEMPLATES if re.search(VALIDATES, code_of(playbook_of(name)))])
def test_validation_knows_every_answer_that_has_the_prefix_of_a_role(template: str) -> None:
    roles = all_roles({})
    known = {name for role in roles.values() for name in role.options}
    assert [name for name in SURVEYS[template] if name.startswith(tuple(f"{role}_" for role in roles)) and name not in known] == []


def test_validation_and_the_vault_know_nothing_of_awx() -> None:
    """Validation refuses unknown variables with the prefix of one of these roles, and AWX passes awx_job_id and others to every job."""
    roles = all_roles({})
    assert "awx" not in roles and [name for name in all_secrets(roles) if name.startswith("awx_")] == []


@pytest.mark.parametrize(
    ("changes", "says"),
    [
        ({"awx_url": ""}, "awx_url is empty; it has to be a URL"),
        ({"awx_url": "https://admin:Zq7@awx.example.org"}, "awx_url is not accepted"),
        ({"awx_token": "Zq7\n"}, "awx_token is not accepted"),
        ({"awx_name": "2026"}, "awx_name is 2026; it has to be a name"),
        ({"awx_name": "C++"}, "awx_name is C++; it has to be a name"),
        ({"awx_image": "platform-ee"}, "awx_image is platform-ee; it has to be an image"),
        ({"awx_project_url": "https://me:Zq7@git.example.org/a.git"}, "awx_project_url is not accepted; it has to be a Git URL without a login"),
        ({"awx_project_branch": 1.1}, "awx_project_branch is not text; put it in quotes."),
        ({"awx_project_password": "Zq7"}, "awx_project_username is empty"),
        ({"awx_project_ssh_key": LOCKED}, "awx_project_ssh_key cannot be read"),
        ({"awx_registry_password": "Zq7"}, "set both or none"),
        ({"awx_playbook_directory": "../playbooks"}, "it has to be a path inside the repository"),
        ({"awx_environments": []}, "awx_environments is empty"),
        ({"awx_environments": [PROD, PROD]}, "awx_environments has prod twice"),
        ({"awx_environments": [PROD]}, "awx_workflow is staging, prod; it has to be two different names from awx_environments (prod), or []"),
        ({"awx_environments": [{**PROD, "ssh_key": "~/.ssh/Zq7"}]}, "awx_environments[0].ssh_key cannot be read"),
        ({"awx_environments": [{**PROD, "ssh_key": None}]}, "awx_environments[0].ssh_key is empty"),
        ({"awx_environments": [{**PROD, "ssh_key": LOCKED}]}, "ssh_passphrase has to be set only if the key has one"),
        ({"awx_environments": [{**PROD, "ssh_key": LOCKED, "ssh_passphrase": "Zq7x"}]}, "awx_environments[0].ssh_key cannot be read"),
        ({"awx_environments": [{**PROD, "vault_password": 123}]}, "awx_environments[0].vault_password is not text"),
        ({"awx_environments": [{**PROD, "inventory": "/srv/hosts.yml"}]}, "awx_environments[0].inventory is /srv/hosts.yml"),
        ({"awx_environments": [{**PROD, "templates": ["secrets"]}]}, "awx_environments[0].templates has secrets; accepted are site, "),
        ({"awx_environments": [{**PROD, **CLUSTER, "kubernetes_ca": None}]}, "kubernetes_ca; set all or none"),
        ({"awx_environments": [{**PROD, **CLUSTER, "kubernetes_ca": "ca.pem"}]}, "kubernetes_ca cannot be read"),
        ({"awx_environments": [{**PROD, **CLUSTER, "kubernetes_token": "Zq7\n"}]}, "kubernetes_token is not accepted"),
        ({"awx_schedules": [{"template": "drift", "at": "01:00", "only_with_gate": True}]}, "accepted for scan_images"),
        ({"awx_workflow": ["prod", "prod"]}, "awx_workflow is prod, prod"),
        ({"awx_approval_timeout": "-1"}, "awx_approval_timeout is -1"),
        ({"awx_time_zone": "Sao Paulo"}, "awx_time_zone is Sao Paulo"),
        ({"awx_schedules": [{"template": "drift", "at": 870}]}, "awx_schedules[0].at is not text"),
        ({"awx_schedules": [{"template": "drift", "at": "24:00"}]}, "awx_schedules[0].at is 24:00"),
        ({"awx_schedules": [{"template": "restore", "at": "01:00"}]}, "awx_schedules[0].template is restore; it has to be a template without required"),
        ({"awx_schedules": [{"template": "drift", "at": "01:00", "environments": ["prd"]}]}, "environments has prd; accepted are staging, prod."),
        ({"awx_schedules": [{"template": "drift", "at": "01:00"}] * 2}, "awx_schedules has drift in prod twice"),
        ({"awx_notifications": [HOOK, HOOK]}, "awx_notifications has hook twice"),
        ({"awx_notifications": [{**HOOK, "url": "example.org/Zq7"}]}, "awx_notifications[0].url is not accepted"),
        ({"awx_notifications": [{"name": "chat", "type": "slack", "password": "Zq7"}]}, "awx_notifications[0].to is empty; the type slack needs it."),
    ],
)
def test_bad_settings_are_refused_and_no_secret_is_shown(changes: dict[str, t.Any], says: str) -> None:
    found = objects(**changes)
    assert list(found) == ["problems"] and says in " ".join(found["problems"]) and "Zq7" not in json.dumps(found)


def test_only_credentials_and_notifications_hold_secrets() -> None:
    environment = {"name": "prod", "ssh_key": LOCKED, "ssh_passphrase": "Zq7", "become_password": "Zq7", "vault_password": "Zq7"}
    logins = {f"awx_{kind}_{key}": value for kind in ("registry", "project") for key, value in (("username", "me"), ("password", "Zq7"))}
    found = objects(awx_environments=[environment], awx_workflow=[], awx_notifications=[HOOK], **logins)
    assert [kind for kind, content in found.items() if re.search("Zq7|PRIVATE KEY", json.dumps(content))] == ["credentials", "notifications"]
    assert found["credentials"][0]["inputs"]["host"] == "registry.example.org:5000" and found["nodes"] == found["workflows"] == []


@pytest.mark.parametrize(
    ("every", "rule"), [("day", "DAILY;INTERVAL=1"), ("thursday", "WEEKLY;INTERVAL=1;BYDAY=TH"), ("month", "MONTHLY;INTERVAL=1;BYMONTHDAY=1")]
)
def test_a_schedule_becomes_a_rule(every: str, rule: str) -> None:
    schedule = {"template": "status", "every": every, "at": "4:05", "environments": "prod", "enabled": "no"}
    (found,) = objects(awx_schedules=[schedule], awx_time_zone="America/Sao_Paulo")["schedules"]
    assert (found["rrule"], found["enabled"]) == (f"DTSTART;TZID=America/Sao_Paulo:20260101T040500 RRULE:FREQ={rule}", False)


@pytest.mark.parametrize(
    ("given", "others"),
    [({}, ["1", "2", "3"]), (CLUSTER, ["Platform prod Kubernetes", "2", "3"]), ({"credentials": ["eks"]}, ["eks", "1", "3"])],
)
def test_an_attached_credential_stays_unless_the_settings_have_its_kind(given, others):
    kinds = ("ssh", "kubernetes_bearer_token", "aws", None)
    attached = [{"id": number, "name": "by hand", "kind": kind} for number, kind in enumerate(kinds)]
    stored = [
        {"type": "job_template", "name": "Platform prod: site", "summary_fields": {"credentials": attached}},
        {"type": "credential", "name": "eks", "kind": "aws"},
    ]
    settings = {**GIVEN, "awx_environments": [{**PROD, **given}], "awx_workflow": []}
    site = awx_objects(settings, TEMPLATES, QUESTIONS, stored)["job_templates"][0]
    assert site["credentials"] == ["Platform prod SSH", *others]


def test_the_daily_templates_have_their_label_and_one_from_awx_stays():
    labels = {"labels": {"results": [{"name": "steps"}, {"name": "by hand"}]}, "credentials": []}
    stored = [{"type": "job_template", "name": "Platform prod: site", "summary_fields": labels}]
    found = awx_objects({**GIVEN, "awx_environments": [PROD], "awx_workflow": []}, TEMPLATES, QUESTIONS, stored)
    daily = {each["name"].partition(": ")[2] for each in found["job_templates"] if "daily" in each["labels"]}
    assert daily == {"site", "plan", "rollback", "status", "restore", "restore_drill", "run_pipeline"}
    assert found["job_templates"][0]["labels"] == ["daily", "by hand"]
    documented = re.findall(r"(?m)^\| `([a-z]+)` \|", (REPOSITORY / "docs/awx.md").read_text(encoding="utf-8"))
    assert found["labels"] == sorted(documented)


def test_an_environment_whose_jobs_would_log_in_as_root_is_named():
    environments = [{**PROD, "name": "staging", "ssh_user": "operator"}, PROD]
    assert objects(awx_environments=environments)["without_user"] == [{"name": "prod"}]
    assert objects(awx_environments=environments, remote_user="deploy")["without_user"] == []


def test_templates_that_a_schedule_or_the_workflow_needs_are_always_there() -> None:
    found = objects(awx_environments=[{**each, "templates": []} for each in GIVEN["awx_environments"]], awx_playbook_directory=".")
    playbooks = {each["playbook"] for each in found["job_templates"] if each["inventory"] == "Platform prod"}
    scheduled = {"certificates.yml", "drift.yml", "restore_drill.yml", "scan_images.yml", "update.yml"}
    assert playbooks == {"site.yml", "rollback.yml", *scheduled}


@pytest.mark.parametrize(("stored", "differs"), [({}, False), ({"password": HIDDEN}, False), ({"url": "https://example.org/other"}, True)])
def test_a_hidden_secret_is_no_difference(stored: dict[str, str], differs: bool) -> None:
    (wanted,) = objects(awx_notifications=[HOOK])["notifications"]
    assert notification_differs(wanted, [{**wanted, "notification_configuration": {**wanted["notification_configuration"], **stored}}]) is differs
    assert notification_differs(wanted, [])


def test_the_example_in_the_documentation_is_accepted() -> None:
    (example,) = re.findall(r"(?s)```yaml\n( *awx_url.*?)```", (REPOSITORY / "docs/awx.md").read_text(encoding="utf-8"))
    settings = yaml.safe_load(re.sub(r'ssh_key: ".*"', lambda _match: f"ssh_key: {json.dumps(KEY)}", example))
    assert objects(**settings)["problems"] == []
