# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/awx.yml with the real modules of awx.awx, against a stand-in of the API on loopback."""

from __future__ import annotations

import copy
import os
import pathlib
import re
import typing as t

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.plugins.loader import module_loader
from awx_api import Awx, Refusal, serving
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519
from plays import PASSWORD, REPOSITORY, start_playbook, write_files

pytestmark = pytest.mark.servers
needs_collection = pytest.mark.skipif(not module_loader.has_plugin("awx.awx.project"), reason="awx.awx is not installed; ansible 14 does not include it")

TOKEN = "Zq7-token"
# Ansible would evaluate it if it took it for a template.
BRACES = "Zq7{{ 6 * 7 }}\"'\\$ç"
NAME = "Nova {{ 6 * 7 }} & ç"
KEY = ed25519.Ed25519PrivateKey.generate().private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()).decode()
SMALL = {
    "awx_token": TOKEN,
    "awx_validate_certs": False,
    "awx_image": "registry.example.org/platform-ee:1",
    "awx_project_url": "https://git.example.org/platform.git",
    "awx_environments": [{"name": "prod", "ssh_key": KEY, "vault_password": "Zq7-vault", "templates": ["backup"]}],
    "awx_notifications": [{"name": "chat", "type": "slack", "to": ["#ops"], "password": "Zq7-slack"}],
    "awx_schedules": [],
    "awx_workflow": [],
}


class Dumper(yaml.SafeDumper):
    """Writes text with braces as !unsafe, and the sudo password as !vault."""

    def text(self, value: str) -> yaml.ScalarNode:
        if value == "Zq7-sudo":
            vault = VaultLib([("platform", VaultSecret(PASSWORD.encode()))])
            return self.represent_scalar("!vault", vault.encrypt(value, vault_id="platform").decode(), "|")
        return self.represent_scalar("!unsafe", value) if "{{" in value else self.represent_str(value)


Dumper.add_representer(str, Dumper.text)


@pytest.fixture
def awx(monkeypatch: pytest.MonkeyPatch) -> t.Iterator[Awx]:
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    # The stand-in has no TLS, and Ansible would load all CA certificates for each request.
    monkeypatch.setenv("SSL_CERT_FILE", os.devnull)
    with serving(TOKEN) as server:
        yield server


def run(home: pathlib.Path, awx: Awx, settings: dict[str, t.Any], *words: str) -> tuple[int, str]:
    """Every run is verbose, and must show no secret."""
    awx.writes.clear()
    write_files(home, {"settings.yml": yaml.dump({"awx_url": awx.url, **settings}, Dumper=Dumper)})
    with start_playbook(home, "playbooks/awx.yml", "-e", f"@{home}/settings.yml", "--diff", "-vvv", *words) as process:
        try:
            shown, _nothing = process.communicate(timeout=900)
        finally:
            process.kill()
    assert re.findall(rf".*(?:Zq7|{re.escape(KEY.splitlines()[3])}).*", shown) == []
    return process.returncode, shown


def changes(result: tuple[int, str]) -> int:
    code, shown = result
    assert code == 0, re.findall(r'(?m)^ *"msg": .*', shown) + [shown[-6000:]]
    return int(re.findall(r"changed=(\d+)", shown)[-1])


@needs_collection
def test_everything_is_created_and_a_second_run_changes_nothing(tmp_path: pathlib.Path, awx: Awx) -> None:
    mail = {"name": "mail", "type": "email", "host": "smtp.example.org", "sender": "awx@example.org", "to": ["ops@example.org"], "port": "465"}
    login = {"ssh_user": "operator", "become_password": "Zq7-sudo", "vault_password": BRACES}
    settings = {
        **{name: value for name, value in SMALL.items() if name != "awx_workflow"},
        "awx_schedules": [{"template": "update", "every": "day", "at": "03:00", "enabled": False}],
        "awx_name": NAME,
        "awx_registry_username": "puller",
        "awx_registry_password": "Zq7-registry",
        "awx_project_ssh_key": KEY,
        "awx_environments": [
            {"name": "staging", "ssh_key": KEY, "templates": []},
            {"name": "prod", "ssh_key": KEY, "templates": ["restore"], **login},
        ],
        "awx_notifications": [
            {**mail, "security": "tls", "username": "awx", "password": BRACES},
            {"name": "hook", "type": "webhook", "url": "https://hooks.example.org/Zq7", "events": ["success"]},
        ],
    }
    assert changes(run(tmp_path, awx, settings)) > 0 and awx.refusals == []

    def names(numbers: list[int]) -> list[str]:
        return sorted(awx.objects[number].get("identifier") or awx.objects[number]["name"].removeprefix(f"{NAME} ") for number in numbers)

    templates = yaml.safe_load((REPOSITORY / "roles/awx/vars/main.yml").read_text())["__awx_templates"]
    # Each environment also gets the templates that the workflow and the schedule need.
    wanted = ["prod: restore", "prod: rollback", "prod: site", "prod: update", "staging: site", "staging: update"]
    assert names([each["id"] for each in awx.all("job_templates")]) == wanted and len(awx.all("schedules")) == 2
    assert awx.named("schedules", f"{NAME} prod: update")["enabled"] is False
    restore = awx.named("job_templates", f"{NAME} prod: restore")
    assert [each["variable"] for each in restore["survey_"]["spec"]] == templates["restore"]["survey"] and restore["survey_enabled"]
    assert names(restore["labels"]) == ["daily"]
    assert names([restore["inventory"], *restore["credentials"]]) == ["prod", "prod SSH", "prod vault"]
    assert (names(restore["notification_templates_error"]), names(restore["notification_templates_success"])) == (["mail"], ["hook"])
    assert awx.named("credentials", f"{NAME} prod vault")["inputs"] == {"vault_password": BRACES, "vault_id": "platform"}
    assert awx.named("credentials", f"{NAME} prod SSH")["inputs"] == {"username": "operator", "ssh_key_data": KEY, "become_password": "Zq7-sudo"}
    assert awx.named("notification_templates", f"{NAME} mail")["notification_configuration"]["password"] == BRACES
    assert names(awx.named("workflow_job_templates", f"{NAME}: deploy")["notification_templates_approvals"]) == ["mail"]
    steps = awx.all("workflow_job_template_nodes")
    assert {each["identifier"]: (*names([each["unified_job_template"]]), names(each["success_nodes"]), names(each["failure_nodes"])) for each in steps} == {
        "sync": (NAME, ["staging"], []),
        "staging": ("staging: site", ["approval"], []),
        "approval": (f"{NAME}: deploy to prod?", ["production"], []),
        "production": ("prod: site", [], ["rollback"]),
        "rollback": ("prod: rollback", [], []),
    }
    assert awx.named("workflow_job_template_nodes", "rollback")["extra_data"] == {"rollback_failed_only": "true"}

    assert changes(run(tmp_path, awx, settings)) == 0 and awx.writes == []


@pytest.mark.rare
@needs_collection
def test_check_mode_changes_by_hand_and_new_secrets(tmp_path: pathlib.Path, awx: Awx) -> None:
    result = run(tmp_path, awx, SMALL, "--check")
    assert changes(result) > 0 and "Some objects do not exist yet" in result[1] and awx.writes == []

    assert changes(run(tmp_path, awx, SMALL)) > 0
    wanted = copy.deepcopy(awx.objects)
    awx.named("job_templates", "Platform prod: backup").update(job_slice_count=3, credentials=[], survey_={})
    awx.named("notification_templates", "Platform chat")["notification_configuration"]["channels"] = ["#other"]
    result = run(tmp_path, awx, SMALL, "--check")
    assert changes(result) == 2 and "Some objects do not exist yet" not in result[1] and awx.writes == []

    awx.named("credentials", "Platform prod vault")["inputs"]["vault_password"] = "an old one"
    assert changes(run(tmp_path, awx, SMALL, "-e", "awx_update_secrets=true")) == 3
    assert awx.objects == wanted


@pytest.mark.rare
@needs_collection
def test_jobs_get_the_projects_user_no_timeout_and_what_was_attached_by_hand(tmp_path, awx, monkeypatch):
    monkeypatch.setenv("ANSIBLE_REMOTE_USER", "deploy")
    settings = {name: value for name, value in SMALL.items() if name != "awx_schedules"}
    assert changes(run(tmp_path, awx, settings)) > 0
    assert awx.named("credentials", "Platform prod SSH")["inputs"]["username"] == "deploy"
    assert {each["timeout"] for each in awx.all("job_templates")} == {-1}
    scan = awx.named("schedules", "Platform prod: scan_images")
    assert (scan["enabled"], scan["extra_data"]) == (True, {"scan_only_with_gate": "true"})

    kind = awx.named("credential_types", "OpenShift or Kubernetes API Bearer Token")["id"]
    cluster = awx.create("credentials", {"name": "cluster", "credential_type": kind, "inputs": {}})
    awx.named("job_templates", "Platform prod: backup")["credentials"].append(cluster["id"])
    assert changes(run(tmp_path, awx, SMALL)) == 0 and awx.writes == []


@pytest.mark.rare
@needs_collection
def test_people_get_the_jobs_of_their_roles_and_lose_them(tmp_path: pathlib.Path, awx: Awx) -> None:
    def with_people(**roles: str) -> dict[str, t.Any]:
        return {
            **SMALL,
            "awx_environments": [{"name": "prod", "ssh_key": KEY, "templates": ["status", "site", "restore"]}],
            "platform_people": [{"name": name, "role": role, "keys": []} for name, role in roles.items()],
            "platform_people_passwords": {name: f"Zq7-{name}" for name in roles if name != "dora"},
        }

    def members() -> list[set[str]]:
        return [awx.holders("teams", f"Platform {role}s", "member") for role in ("viewer", "deployer", "admin")]

    awx.answer("POST", "/api/v2/organizations/1/users/", {"username": "somebody"})
    assert changes(run(tmp_path, awx, with_people(ana="admin", bea="deployer", caio="viewer", dora="admin"))) > 0 and awx.refusals == []
    assert members() == [{"person_caio"}, {"person_bea"}, {"person_ana"}]
    assert [len(awx.holders("job_templates", f"Platform prod: {job}", "execute")) for job in ("status", "site", "restore")] == [3, 2, 1]
    assert awx.holders("job_templates", "Platform prod: restore", "execute") == {"Platform admins"}

    assert changes(run(tmp_path, awx, with_people(bea="viewer", caio="viewer"))) == 2
    assert members() == [{"person_bea", "person_caio"}, set(), set()]
    assert {user["username"] for user in awx.all("users")} == {"somebody", "person_bea", "person_caio"}
    assert changes(run(tmp_path, awx, with_people(bea="viewer", caio="viewer"))) == 0

    write_files(tmp_path, {"other/hosts.yml": "all: {}"})
    awx.answer("POST", "/api/v2/organizations/1/users/", {"username": "person_old"})
    code, shown = run(tmp_path, awx, with_people(eva="viewer"), "-i", f"{tmp_path}/other/hosts.yml")
    assert code != 0 and "but person_old can still log in" in shown, shown[-3000:]
    assert members()[0] == {"person_bea", "person_caio", "person_eva"}


@needs_collection
@pytest.mark.parametrize(
    ("wrong", "says"),
    [
        ({"awx_token": "Zq7-other"}, "Check awx_url and awx_token. Status code was 401"),
        ({"awx_environments": [{"name": "prod", "ssh_key": KEY, "vault_pasword": "Zq7-vault"}]}, "vault_pasword"),
        ({"awx_environments": [{"name": "prod", "ssh_key": KEY, "credentials": ["eks"]}]}, "has the credentials eks."),
    ],
    ids=["token", "misspelt", "credential"],
)
def test_bad_input_is_refused_before_the_first_change(tmp_path: pathlib.Path, awx: Awx, wrong: dict[str, t.Any], says: str) -> None:
    code, shown = run(tmp_path, awx, {**SMALL, **wrong})
    assert code != 0 and says in shown and awx.writes == [], shown[-6000:]


@pytest.mark.rare
@needs_collection
def test_a_refused_object_with_a_secret_is_named(tmp_path: pathlib.Path, awx: Awx) -> None:
    awx.forbidden.add("notification_templates")
    code, shown = run(tmp_path, awx, SMALL)
    assert code != 0 and "AWX did not accept Platform chat." in shown and awx.all("projects") == [], shown[-6000:]


def test_a_missing_collection_is_named(tmp_path: pathlib.Path, awx: Awx, monkeypatch: pytest.MonkeyPatch) -> None:
    general = pathlib.Path(module_loader.find_plugin("community.general.mail")).parents[2]
    (tmp_path / "ansible_collections/community").mkdir(parents=True)
    (tmp_path / "ansible_collections/community/general").symlink_to(general)
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_SCAN_SYS_PATH", "false")
    monkeypatch.setenv("ANSIBLE_COLLECTIONS_PATH", f"{REPOSITORY}/.ansible/collections:{tmp_path}")
    code, shown = run(tmp_path, awx, SMALL)
    assert code != 0 and "This playbook needs the collection awx.awx" in shown, shown[-6000:]


def test_the_stand_in_refuses_an_unknown_field(awx: Awx) -> None:
    with pytest.raises(Refusal, match="Unknown fields: .'scm_brnch'"):
        awx.answer("POST", "/api/v2/projects/", {"name": "a", "scm_brnch": "main"})
