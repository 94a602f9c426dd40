# SPDX-License-Identifier: GPL-3.0-or-later
"""Today's playbooks and programs open the projects and the hosts' files of each format.

The tests of one site share its files and run in this order, as an upgrade does.
"""

import base64
import datetime
import json
import os
import re
import shutil
import sys

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from backup_host import programs
from cryptography import x509
from frozen_formats import COMMITS, restore_latest
from frozen_sites import Site
from plays import REPOSITORY, write_files
from program_names import COLLECTIONS, PACKAGE

pytestmark = [pytest.mark.servers, pytest.mark.skipif(os.geteuid(), reason="needs root")]
PROJECTS = [f"project-{number}" for number in COMMITS if number > 1]
# The second has no hosts. It is the example application as entries of apps.yml.
CLONES = ["clone-1", "clone-4"]
DEPLOYED = ["clone-1", *PROJECTS]


@pytest.fixture(scope="module")
def sites():
    return {}


@pytest.fixture
def site(name, sites, tmp_path_factory):
    if name not in sites:
        part, number = name.split("-")
        sites[name] = Site(int(number), part, tmp_path_factory.mktemp(name))
    return sites[name]


def succeed(site, playbook, *words, **variables):
    code, shown = site.play(playbook, *words, **variables)
    assert code == 0, shown
    return shown


def program(site, name, *words):
    command = [f"PYTHONPATH={COLLECTIONS}", sys.executable, "-m", f"{PACKAGE}.commands.{name}", *words]
    code, shown = site.run("env", f"PATH={programs()}:{site.machine.variables()['PATH']}", *command)
    assert code == 0, shown
    return json.loads(shown)


def application(site):
    return "api" if site.number == 1 else "web"


def good_releases(site):
    """The two that were deployed, the newest first."""
    new, old = json.loads((site.root / application(site) / "proven.json").read_text())
    return new, old


def escrow_of(site):
    """A project's is taken from the repository, as after the loss of all hosts, if that has it already."""
    repository, folder = site.root / "backup/repositories/backup/escrow", site.keys / "backup/escrow"
    if repository.exists():
        restore_latest(repository, "escrow", folder)
    return folder if folder.exists() else site.root / "backup/escrow"


def secrets_in(site, inventory):
    vault = VaultLib([("platform", VaultSecret(site.password_file.read_bytes().strip()))])
    text = (inventory / "group_vars/all/vault.yml").read_text()
    if text.startswith("$ANSIBLE_VAULT"):
        return yaml.safe_load(vault.decrypt(text))
    values = yaml.load(text, yaml.BaseLoader)
    return {name: vault.decrypt(value).decode() for name, value in values.items()}


@pytest.mark.parametrize("name", PROJECTS)
def test_a_project_validates_after_the_documented_edit(site):
    """Its two applications share Redis. Up to format 2 they also share a database, by the default of that time."""
    stated = {"database": "shared"} if site.number == 2 else {"channels": "shared"}
    options = {"validate_online": False, **({"redis_separate_databases": False} if site.number == 2 else {})}
    code, shown = site.play("validate", **options)
    assert code != 0 and all(f"{key}: shared" in shown or f"{key} to shared" in shown for key in stated), shown
    apps = site.read("apps.yml")
    for entry in apps["platform_apps"].values():
        entry["uses"] = {"redis": stated}
    write_files(site.inventory, {"group_vars/all/apps.yml": yaml.safe_dump(apps)})
    assert "Validation: 0 errors" in succeed(site, "validate", **options)


@pytest.mark.parametrize("name", CLONES)
def test_a_copy_of_prod_validates_as_it_is_and_on_the_presets(site):
    assert "Validation: 0 errors" in succeed(site, "validate", validate_online=False)
    if (entries := site.inventory / "group_vars/all/apps.yml").exists():
        entries.unlink()
        assert "Validation: 0 errors" in succeed(site, "validate", validate_online=False)


@pytest.mark.parametrize("name", PROJECTS)
def test_the_lock_file_is_kept_and_nothing_is_built_again(site):
    def digests():
        return re.findall(r"sha256:\w+", json.dumps(site.read("images.lock.yml")["platform_images"], sort_keys=True))

    before = digests()
    succeed(site, "images")
    assert len(before) > 1 and digests() == before


@pytest.mark.parametrize("name", [*CLONES, *PROJECTS])
def test_the_escrow_has_the_secrets_and_the_ca(site):
    new = site.machine.project / "inventories/new"
    write_files(new, {"hosts.json": {"all": {"hosts": {"node1": {}}}}, "group_vars/all/main.json": {}})
    escrow = max(escrow_of(site).glob("escrow-*.age"), key=lambda file: file.stat().st_mtime)
    key = site.keys / "recovery-key.txt"
    succeed(site, "secrets", environment="new", secrets_escrow=str(escrow), secrets_identity=str(key))
    assert secrets_in(site, site.inventory).items() <= secrets_in(site, new).items()
    assert site.pki(new).joinpath("ca.crt").read_bytes() == site.ca
    shutil.rmtree(new)


@pytest.mark.parametrize("name", DEPLOYED)
def test_a_run_stops_until_the_printed_lines_keep_the_earlier_defaults(site):
    """The projects of `init` set their own waits. tls.yml takes no lock, and is refused too."""
    before = stored_files(site)
    code, shown = site.play("tls")
    assert code != 0 and "add these lines" in shown and stored_files(site) == before, shown
    lines = dict(re.findall(r"((?:platform|redis|rollout)_\w+): (basic|false|0|\[\])", shown))
    assert ("redis_separate_databases" in lines) == (site.number <= 2), shown
    assert site.number < 5 or lines == {"platform_canary_requests": "0"}
    write_files(site.inventory, {"group_vars/all/kept.yml": "".join(f"{key}: {lines[key]}\n" for key in lines)})


@pytest.mark.parametrize("name", DEPLOYED)
def test_the_ca_issues_a_certificate(site):
    """A new clone of a project gets the CA from the host. A copy of prod has it beside its hosts."""
    shutil.rmtree(site.inventory / (".platform" if site.number > 1 else "pki/hosts"))
    # Every frozen certificate is due then, however old the data are.
    succeed(site, "tls", tls_leaf_days=300, tls_renew_days=200, tls_reserve_days=0)
    pki = site.pki(site.inventory)
    assert (pki / "ca.crt").read_bytes() == site.ca
    (leaf, *_chain) = x509.load_pem_x509_certificates((pki / "hosts/node1/redis.pem").read_bytes())
    leaf.verify_directly_issued_by(x509.load_pem_x509_certificate(site.ca))
    assert leaf.not_valid_after_utc > datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=200)


@pytest.mark.parametrize("name", DEPLOYED)
def test_the_releases_and_the_history_are_listed(site):
    new, old = good_releases(site)
    history = program(site, "view", "history", base64.b64encode(b"{}").decode())
    listed = [(each["set"], each["current"], bool(each["images"])) for each in history["members"][application(site)]]
    assert listed == [(new["set"], True, True), (old["set"], False, True)]
    if site.number >= 4:
        assert {new["set"], old["set"]} <= {run["run"] for run in history["runs"]}


@pytest.mark.parametrize("name", DEPLOYED)
def test_the_journal_is_read(site):
    python = f"ansible_python_interpreter={sys.executable}"
    module = "ansible", "localhost", "-m", "novacorrente.platform._journal", "-e", python
    code, shown = site.run("env", "ANSIBLE_CALLBACK_RESULT_FORMAT=json", *module)
    assert code == 0, shown
    events = json.loads(shown.partition("=>")[2])["events"]
    passed = [each["release"] for each in events if each["event"] == "proven" and each["tier"] == application(site)]
    assert passed[::-1] == [each["release"] for each in good_releases(site)]


def stored_files(site):
    """Without the directories of Ansible, and of the mounts."""
    paths = [*site.inventory.rglob("*"), *site.home.glob("host/**/srv/platform/**/*")]
    return {path: path.read_bytes() for path in paths if path.is_file()}


def marks(site):
    return [site.root / "journal/format.json", site.inventory / ".platform/format.json"]


@pytest.mark.parametrize("name", ["clone-1", "project-6"])
def test_a_dry_run_does_not_migrate(site):
    before = stored_files(site)
    succeed(site, "rollback", "--check", tier=application(site), rollout_probe=False)
    assert stored_files(site) == before and not any(mark.exists() for mark in marks(site))


@pytest.mark.parametrize("name", DEPLOYED)
def test_a_rollback_finds_the_release_before(site):
    new, old = good_releases(site)
    options = {"tier": application(site), "rollout_probe": False}
    # A run takes the lock and writes the record of what should run, also if it then refuses.
    code, shown = site.play("rollback", **options, rollback_to="none")
    assert code != 0 and f"Accepted is a release that is kept: {new['set']}, {old['set']}." in shown, shown
    assert [json.loads(mark.read_text()) for mark in marks(site)] == [{"format": 7}] * 2
    record = json.loads((site.root / "journal/desired.json").read_text())["apps"][application(site)]
    assert [each["releases"]["node1"] for each in record["sets"]] == [new["release"], old["release"]]
    assert f"node1 back to release set {old['set']}" in succeed(site, "rollback", "--check", **options)


@pytest.mark.parametrize("name", PROJECTS)
def test_the_settings_and_the_records_of_the_backup_host_are_read(site):
    """The host has its settings until the end of the first deployment. Here its repository is read without a server."""
    settings = json.loads((site.home / "host/etc/platform-backup/settings.json").read_text())
    settings["repositories"] = ["/srv/platform/backup/repositories/backup"]
    write_files(site.home, {"settings.json": settings})
    option = f"--settings={site.home}/settings.json"
    status = program(site, "backup", "status", option)
    assert list(status) == ["redis", *(["volumes"] if site.number >= 3 else [])]
    assert all(state["snapshots"] >= 2 and state["recovery_point"] for state in status.values()), status


@pytest.mark.parametrize("name", ["project-6"])
@pytest.mark.parametrize(
    ("newer", "command"),
    [(0, "rollback"), (0, "tls"), (0, "repair"), (0, "site"), (1, "host"), (1, "corrente")],
)
def test_a_newer_format_is_refused(site, newer, command):
    """The newer mark is that of the host or that of the project."""
    mark = marks(site)[newer]
    mark.write_text('{"format": 8}')
    before = stored_files(site)
    restart = "env", f"PYTHONPATH={REPOSITORY}/cli", sys.executable, "-m", "corrente", "restart", "web"
    code, shown = site.run(*restart) if command == "corrente" else site.play(command)
    after = stored_files(site)
    mark.write_text('{"format": 7}')
    assert code != 0 and "has format 8" in " ".join(shown.split()), shown
    assert after == before
