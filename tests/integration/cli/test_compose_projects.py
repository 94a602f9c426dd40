# SPDX-License-Identifier: GPL-3.0-or-later
"""`init` imports the Compose file that it finds."""

import shutil

import pexpect
import pytest
import yaml
from plays import REPOSITORY, write_files
from projects import Machine

pytestmark = pytest.mark.servers

CORRENTE = REPOSITORY / "tools/corrente"


@pytest.mark.rare
def test_init_offers_the_import(tmp_path):
    write_files(tmp_path, {"bin/ssh": "#!/bin/sh\nexit 255\n"})
    machine = Machine(tmp_path)
    shutil.copytree(REPOSITORY / "tests/standins/compose_cases/built-database", machine.project, dirs_exist_ok=True)
    answers = {"hosts": "192.0.2.5", "domain": "shop.example.org", "operations_networks": "192.0.2.99"}
    write_files(tmp_path, {"answers.yml": {**answers, "backup_url": "", "lock_images": False}})
    words, options = ["init", f"--answers={tmp_path}/answers.yml"], {"cwd": machine.project, "env": machine.variables()}
    with pexpect.spawn(str(CORRENTE), words, **options, encoding="utf-8", timeout=300) as child:
        child.expect_exact("Import the services of compose.yaml? [Y/n]")
        child.sendline("")
        shown = child.read()
    assert child.exitstatus == 0 and "The inventory lacks" not in shown, shown
    apps = yaml.safe_load((machine.project / "inventories/prod/group_vars/all/apps.yml").read_text())["platform_apps"]
    assert list(apps) == ["site"] and apps["site"]["routes"] == ["/"] and "postgresql" in apps["site"]["uses"]


def test_the_dockerfile_tells_and_the_first_build_has_to_check(tmp_path):
    machine = Machine(tmp_path, environment={"DOCKER_HOST": f"unix://{tmp_path}/no-docker.sock"})
    shutil.copytree(REPOSITORY / "tests/standins/compose_cases/code-only-in-mount", machine.project, dirs_exist_ok=True)
    write_files(tmp_path, {"bin/ssh": "#!/bin/sh\nexit 255\n"})
    answers = {"hosts": "192.0.2.5", "domain": "shop.example.org", "operations_networks": "192.0.2.99"}
    write_files(tmp_path, {"answers.yml": {**answers, "backup_url": "", "lock_images": False}})
    shown = machine.succeed(CORRENTE, "init", f"--answers={tmp_path}/answers.yml", "--compose=compose.yaml")
    assert "1. agenda: The image lacks the code: public, which" in shown and "Add `COPY . /srv/agenda`" in shown
    inventory = machine.project / "inventories/prod"
    assert "by the image's files: `volumes /srv/agenda`" in (inventory / "import-compose.md").read_text()
    assert yaml.safe_load((inventory / ".unchecked-mounts.json").read_text())["agenda"][0]["path"] == "/srv/agenda"


def test_on_three_hosts_a_shared_volume_gets_one_and_a_second_project_keeps_its_redis(tmp_path):
    machine, clients = Machine(tmp_path), {"image": "shop:1", "environment": {"REDIS_URL": "redis://queue"}}
    both, queue = {**clients, "volumes": ["media:/media"]}, {"image": "redis"}
    shop = {"web": {**both, "ports": ["80:8000"]}, "tasks": {**both, "command": "work"}, "queue": queue}
    files = {"compose.yaml": {"services": shop}, "blog.yaml": {"services": {"blog": clients, "queue": queue}}}
    write_files(machine.project, files)
    answers = {"hosts": "192.0.2.5,192.0.2.6,192.0.2.7", "domain": "shop.example.org", "lock_images": False}
    answers.update(operations_networks="192.0.2.99", backup_url="")
    write_files(tmp_path, {"bin/ssh": "#!/bin/sh\nexit 255\n", "answers.yml": answers})
    machine.succeed(CORRENTE, "init", f"--answers={tmp_path}/answers.yml", "--compose=compose.yaml")
    machine.succeed(CORRENTE, "import", "compose", "blog.yaml")
    inventory = machine.project / "inventories/prod"
    groups = yaml.safe_load((inventory / "hosts.yml").read_text())["all"]["children"]
    apps = yaml.safe_load((inventory / "group_vars/all/apps.yml").read_text())["platform_apps"]
    assert list(groups[apps["web"]["hosts"]]["hosts"]) == ["node1"] and apps["tasks"]["hosts"] == apps["web"]["hosts"]
    assert (list(apps["web"]["uses"]), list(apps["blog"]["uses"])) == (["redis"], ["queue"])
    shown = machine.run(CORRENTE, "playbook", "validate", "-e", "validate_online=false")[1]
    assert "Validation: " in shown and " APP_" not in shown, shown


def test_apoc_is_turned_on_in_the_inventory(tmp_path):
    machine, cases = Machine(tmp_path), REPOSITORY / "tests/standins/compose_cases"
    shutil.copytree(cases / "neo4j-plugins-dropped", machine.project, dirs_exist_ok=True)
    write_files(tmp_path, {"bin/ssh": "#!/bin/sh\nexit 255\n"})
    answers = {"hosts": "192.0.2.5", "domain": "shop.example.org", "operations_networks": "192.0.2.99"}
    write_files(tmp_path, {"answers.yml": {**answers, "backup_url": "", "lock_images": False}})
    shown = machine.succeed(CORRENTE, "init", f"--answers={tmp_path}/answers.yml", "--compose=compose.yaml")
    settings = machine.project / "inventories/prod/group_vars/all/main.yml"
    assert yaml.safe_load(settings.read_text())["neo4j_apoc"] is True and "`neo4j_apoc: true` gives it APOC" in shown
    assert "main.yml" not in machine.succeed(CORRENTE, "import", "compose", "compose.yaml", "--replace")


def test_init_merges_files_and_validation_asks_for_the_withheld_secrets(tmp_path):
    machine, cases = Machine(tmp_path), REPOSITORY / "tests/standins/compose_cases"
    shutil.copytree(cases / "redirect-on-other-router", machine.project, dirs_exist_ok=True)
    more = "services: {orders: {build: !reset null, image: 'team/orders:$TAG'}, db: {image: postgres}}"
    write_files(machine.project, {"prod.yaml": more, "prod.env": "TAG=7"})
    answers = {"hosts": "192.0.2.5", "domain": "shop.example.org", "operations_networks": "192.0.2.99"}
    write_files(tmp_path, {"bin/ssh": "#!/bin/sh\nexit 255\n", "answers.yml": {**answers, "lock_images": False}})
    options = ["--compose=compose.yaml", "--compose=prod.yaml", "--env-file=prod.env", "--skip=db"]
    shown = machine.succeed(CORRENTE, "init", f"--answers={tmp_path}/answers.yml", *options)
    apps = yaml.safe_load((machine.project / "inventories/prod/group_vars/all/apps.yml").read_text())["platform_apps"]
    assert list(apps) == ["orders"] and apps["orders"]["image"] == "team/orders:7"
    assert "api.shop.example.org" in shown
    status, refusal = machine.run(CORRENTE, "playbook", "validate", "-e", "validate_online=false")
    assert status and "`corrente secrets set SIGNING_KEY --app" in " ".join(refusal.split()), refusal
