# SPDX-License-Identifier: GPL-3.0-or-later
"""What the first site.yml may create: placeholders, passwords, jobs, deployed hosts, and the sources of images."""

import subprocess

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret
from plays import write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import deployed_secrets, missing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.deployed_secrets import HostState
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.locking import source_builds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import revision_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password import FALLBACK, Passwords
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import placeholders
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

OWN, LAB = b"the password of the owner", b"the password of the lab"
CATALOG = build(own_sources(), {name: ["a"] for name in ("redis", "mongodb", "backup", "registry")})


@pytest.fixture
def loader():
    made = DataLoader()
    made.set_vault_secrets([("platform", VaultSecret(OWN)), ("none", VaultSecret(FALLBACK))])
    return made


@pytest.mark.parametrize(
    ("variables", "found"),
    [
        ({"ansible_host": "change-me", "platform_domain": "change-me.example.org"}, ["ansible_host"]),
        ({"channels": [{"to": ["a", "change-me"]}]}, ["channels[0].to[1]"]),
        ({"mongodb_keyfile": "change-me", "vault_url": "change-me", "my_token": "change-me"}, []),
        ({"platform_apps": {"a": {"secrets": {"A": "change-me"}, "env": {"DB_PASSWORD": "change-me"}}}}, []),
        ({"groups": {"all": ["change-me"]}}, []),
    ],
)
def test_which_values_are_placeholders(variables, found):
    assert placeholders.placeholders_in(variables) == found


def test_a_placeholder_in_a_vault_or_behind_a_secret_is_left_to_the_checks_of_secrets(tmp_path, loader):
    (tmp_path / "vault.yml").write_bytes(files.vault_of({"url": "change-me"}, OWN))
    write_files(tmp_path, {"main.yml": {"mine": "change-me", "neo4j_password": "{{ mine }}"}})
    for name in ("vault.yml", "main.yml"):
        assert not placeholders.placeholders_in(loader.load_from_file(f"{tmp_path}/{name}", trusted_as_template=True))


@pytest.mark.parametrize(("risks", "is_refused"), [([], True), (["VARIABLE_PLACEHOLDER"], False)])
def test_a_value_that_is_meant_can_be_accepted(risks, is_refused):
    findings, hosts = Findings(), {"a": {"greeting": "change-me", "platform_accept_risks": risks}}
    assert placeholders.check_placeholders(findings, hosts) == is_refused and len(findings) == 1


@pytest.mark.parametrize(
    ("passwords", "chosen"),
    [
        (Passwords([OWN], "file", OWN), OWN),
        (Passwords([FALLBACK, OWN]), OWN),
        (Passwords([LAB, OWN], of_lab=[LAB]), OWN),
        (Passwords([LAB], "file", LAB, [LAB]), LAB),
    ],
)
def test_the_password_of_a_new_vault(passwords, chosen):
    assert passwords.for_new_vault() == chosen


@pytest.mark.parametrize(
    ("passwords", "message"),
    [
        (Passwords([]), "is not set"),
        (Passwords([FALLBACK]), "is not set"),
        (Passwords([LAB], of_lab=[LAB]), "is not set"),
        (Passwords([FALLBACK, OWN], "/typo"), "'/typo'. Accepted is a readable file"),
        (Passwords([], "file", OWN), "has not read"),
        (Passwords([OWN, LAB]), "2 vault passwords"),
        (Passwords([b"short"]), "fewer than 20"),
    ],
)
def test_passwords_that_are_refused(passwords, message):
    with pytest.raises(AnsibleError, match=message):
        passwords.for_new_vault()


@pytest.mark.parametrize(
    ("name", "content", "message"),
    [
        (files.VAULT_FILE, b"a: b\n", "is not encrypted"),
        (files.VAULT_FILE, files.vault_of({"a": "b"}, FALLBACK), "rekey"),
        (files.SOPS_FILE, b"sops: {}\n", "corrente secrets set"),
        ("group_vars/all.yml", b"a: b\n", "would hide"),
    ],
)
def test_files_that_get_no_new_secret(tmp_path, loader, name, content, message):
    write_files(tmp_path, {name: content.decode()})
    with pytest.raises(AnsibleError, match=message):
        missing.check_directory(str(tmp_path))
        missing.check_vault(str(tmp_path), ["new"], loader)


@pytest.mark.parametrize("name", ["prod", "staging"])
def test_only_the_labs_inventories_get_its_password(tmp_path, monkeypatch, name):
    files_of_clone = {f"inventories/{each}/hosts.yml": "" for each in (name, "demo")}
    write_files(tmp_path, {".lab/vault-password": LAB.decode(), **files_of_clone})
    monkeypatch.setattr(Passwords, "of_run", lambda _loader: Passwords([LAB], "file", LAB, [LAB]))
    missing.check_vault(f"{tmp_path}/inventories/demo", ["new"], None)
    with pytest.raises(AnsibleError, match=f"the lab's password, which is not for {name}"):
        missing.check_vault(f"{tmp_path}/inventories/{name}", ["new"], None)


@pytest.mark.parametrize("singly", [False, True])
def test_a_vault_keeps_what_it_has(tmp_path, loader, singly):
    path, before = tmp_path / "vault.yml", {"old": "{{ no template", "port": 1, "keys": ["a", {"b": None}]}
    path.write_bytes(files.vault_of(before, OWN, singly))
    assert files.add_random(str(path), ["old", "new"], loader, bytes) == ["new"]
    text = loader.get_text_file_contents(str(path))
    assert text.startswith(files.HEADER) and text.count("!vault") == (3 if singly else 0)
    if not singly:
        assert before.items() < files.VaultFile(str(path), loader).read().items()


@pytest.mark.parametrize(
    ("environment", "lacking", "job"),
    [
        ({"CI": "true"}, missing.Missing(secrets=["a"]), "a CI job"),
        ({"AWX_PRIVATE_DATA_DIR": "/runner"}, missing.Missing(changes_lock=True), "an AWX job"),
        ({"CI": "true"}, missing.Missing(), ""),
        ({"CI": "false"}, missing.Missing(secrets=["a"]), ""),
        ({}, missing.Missing(secrets=["a"]), ""),
    ],
)
def test_a_job_writes_nothing(environment, lacking, job):
    text = missing.job_refusal(lacking, environment)
    assert job in text and bool(text) == bool(job)


@pytest.mark.parametrize(
    ("name", "state", "has_vault", "message"),
    [
        ("redis_admin_password", HostState(), False, ""),
        ("redis_admin_password", HostState(True), False, "already deployed on a"),
        ("redis_admin_password", HostState(error="timed out"), False, "a: timed out"),
        ("redis_admin_password", HostState(error="timed out"), True, "a: timed out"),
        ("redis_admin_password", HostState(True, ["redis"]), True, "lacks redis_admin_password"),
        ("redis_admin_password", HostState(True, ["mongodb"]), True, ""),
        ("platform_ca_passphrase", HostState(True), True, "lacks platform_ca_passphrase"),
        ("backup_encryption_password", HostState(True, ["backup"]), True, "lacks backup_encryption_password"),
        ("backup_redis_password", HostState(True, ["backup", "mongodb"]), True, ""),
        ("backup_redis_password", HostState(True, ["backup", "redis"]), True, "lacks backup_redis_password"),
    ],
)
def test_which_secrets_may_be_created(name, state, has_vault, message):
    text = deployed_secrets.refusal([name], CATALOG, {"a": state, "b": HostState()}, "prod", has_vault)
    assert message in text and bool(text) == bool(message), text


@pytest.mark.parametrize(
    ("present", "state"),
    [
        ([], HostState()),
        (["root it's/minio/data/mounted"], HostState()),
        (["root it's/.state/copy"], HostState(True, [])),
        (["root it's/minio/releases/1", "units/store-a.timer"], HostState(True, ["minio", "store"])),
    ],
)
def test_what_a_host_says_of_itself(tmp_path, monkeypatch, present, state):
    monkeypatch.setattr(deployed_secrets, "UNIT_FOLDERS", [f"{tmp_path}/units"])
    monkeypatch.setattr(deployed_secrets, "FACT_FILE", f"{tmp_path}/fact")
    write_files(tmp_path, dict.fromkeys(present, ""))
    command = deployed_secrets.survey_command(f"{tmp_path}/root it's", {"minio": [], "store": ["store*.timer"]})
    done = subprocess.run(["sh", "-c", command], capture_output=True, text=True, check=True)
    assert deployed_secrets.state_in(f"Welcome\n{done.stdout}", done.stderr) == state


def test_half_an_answer_is_none():
    assert deployed_secrets.state_in("", "sudo: a password is required\n").error == "sudo: a password is required"


@pytest.mark.parametrize(
    ("file", "matters"),
    [("api/code", True), ("api/new", True), ("api/Dockerfile", True), ("web/code", False), ("api/a.log", False)],
)
def test_which_files_build_a_source_again(tmp_path, file, matters):
    machine = Machine(tmp_path)
    content = {"api/Dockerfile": "FROM a", "api/Dockerfile.dockerignore": "*\n!api", "api/code": "1", "web/code": "1"}
    write_files(machine.project, {**content, ".gitignore": "*.log"})
    machine.commit(machine.project)
    source = source_builds({"api": {"dockerfile": "api/Dockerfile"}, "redis": "redis:8"})["api"]
    before = revision_of(source, str(machine.project))
    write_files(machine.project, {file: "2"})
    after = revision_of(source, str(machine.project))
    machine.commit(machine.project)
    assert (before != after) == matters and revision_of(source, str(machine.project)) == after


def test_a_wrong_source_is_named_without_its_secrets():
    with pytest.raises(ImageError, match=r"registry_sources\.api\.contex") as raised:
        source_builds({"api": {"contex": ".", "secrets": {"token": ["Zq7"]}}})
    assert "Zq7" not in str(raised.value)
