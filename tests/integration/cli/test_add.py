# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal project, and what `corrente add` adds to it. Docker Hub, `docker` and `ssh` are stand-ins."""

import re
import shutil

import image_registry
import pytest
import yaml
from new_projects import THREE, WRITTEN
from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import DEFAULT_SOURCES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files
from corrente.main import VERBS

pytestmark = pytest.mark.servers

CORRENTE = REPOSITORY / "tools/corrente"
ALL = "inventories/prod/group_vars/all"
# With the operators' networks, init contacts no host.
ANSWERS = {
    "hosts": "192.0.2.5",
    "domain": "shop.example.org",
    "image": "team/shop:1",
    "operations_networks": "192.0.2.99",
}
VERB_CALLS = """
deploy; deploy --full; plan; test-release web; update; preview up one; status; logs web; run web -- ls; exec web -- ls;
releases; remove; rollback web; restart web; scale web 2; rename web shop; maintenance web on; db shell web; secrets list;
env import ../app.env; blocked; backups; restore postgresql --to 2026-01-01T00:00:00Z --yes; move 192.0.2.6;
grow 192.0.2.6 192.0.2.7 --yes; recover --yes; open; import compose ../compose.yaml; playbook images; completion bash;
add redis
"""
DOCKER = """#!/bin/sh
[ "$1" != save ] || exec skopeo copy --quiet "oci:$HOME/built:image" "docker-archive:${2#--output=}"
"""
SSH = '#!/bin/sh\necho "$*" >> "$HOME/ssh.log"\necho "ssh: connect to host: No route to host" >&2\nexit 255\n'
TAGS = {source.removeprefix("docker.io/"): source for source in DEFAULT_SOURCES.values() if source != "build:"}


class Shop(Machine):
    def create(self, *options, **answers):
        write_files(self.home, {"answers.yml": {**ANSWERS, **answers}})
        return self.succeed(CORRENTE, "init", f"--answers={self.home}/answers.yml", *options)

    def contents(self):
        found = {}
        for path in self.project.rglob("*"):
            if path.is_file() and ".platform" not in path.parts:
                found[str(path.relative_to(self.project))] = path.read_text()
        return found

    def edit(self, name, old, new):
        text = (self.project / name).read_text()
        assert old in text
        (self.project / name).write_text(text.replace(old, new))

    def vault(self):
        return yaml.safe_load(self.succeed("ansible-vault", "view", f"{ALL}/vault.yml"))


@pytest.fixture(scope="module")
def first(tmp_path_factory):
    home = tmp_path_factory.mktemp("home")
    write_files(home, {"bin/docker": DOCKER, "bin/ssh": SSH})
    image_registry.write_layout(home / "built", "built")
    with image_registry.docker_hub(home, TAGS):
        shop = Shop(home)
        shop.create("--minimal")
        yield shop


@pytest.fixture
def shop(first, tmp_path):
    shutil.copytree(first.home, tmp_path, dirs_exist_ok=True)
    return Shop(tmp_path)


def test_a_minimal_project_has_eleven_files_and_site_yml_gets_as_far_as_the_host(shop):
    assert len(shop.contents()) == 11
    code, shown = shop.run("ansible-playbook", "site.yml", "-i", "inventories/prod")
    assert code != 0 and "No route to host" in shown, shown
    assert "UserKnownHostsFile=inventories/prod/.known_hosts" in (shop.home / "ssh.log").read_text()
    options = ["-i", "inventories/prod", "-e", "validate_online=false"]
    shown = shop.succeed("ansible-playbook", "novacorrente.platform.validate", *options)
    assert "novacorrente.platform.alert_test" in shown and "playbooks/" not in shown, shown


@pytest.mark.rare
def test_each_verb_ends_as_in_a_project_with_all_files(shop):
    """Most end at the host, which does not answer. `doctor` would ask DNS and the site."""
    calls = [call.split() for call in VERB_CALLS.split(";")]
    assert {words[0] for words in calls} == set(VERBS) - {"init", "doctor"}
    compose = "services: {cron: {image: 'team/cron:1', command: work}}"
    write_files(shop.home, {"app.env": "A=b\n", "compose.yaml": compose})
    endings = []
    for options in (["--minimal"], []):
        shutil.rmtree(shop.project)
        shop.create(*options, services="postgresql")
        saved, found = shop.project.rename(shop.home / f"saved{len(endings)}"), {}
        for words in calls:
            shutil.rmtree(shop.project)
            shutil.copytree(saved, shop.home / "project")
            code, shown = shop.run(CORRENTE, *words)
            assert "Usage:" not in shown and "CORRENTE_TRACEBACK" not in shown, shown
            found[" ".join(words)] = code, re.sub(r"[0-9]+", "0", shown).splitlines()[-3:]
        endings.append(found)
    assert endings[0] == endings[1]


def test_workflows_and_awx_complete_it_as_init_would_have(shop):
    assert "Files written: 9." in shop.succeed(CORRENTE, "add", "workflows")
    assert not (shop.project / "playbooks").exists() and (shop.project / "tools/ci").stat().st_mode & 0o100
    shop.succeed(CORRENTE, "add", "awx")
    shop.edit("tools/requirements.txt", "# The", "# Our")
    before = shop.contents()
    shown = shop.succeed(CORRENTE, "add", "workflows")
    assert "Files written: 0." in shown and "unchanged: tools/requirements.txt." in shown and shop.contents() == before
    shown = shop.create(lock_images=False)
    kept = re.findall(r"are unchanged: (.*)\.", shown)[0].split(", ")
    assert shop.contents() == before
    assert sorted(kept) == ["tools/requirements.txt"]


def test_a_service_is_added_once_and_the_lines_of_the_user_stay(shop):
    shop.edit(f"{ALL}/apps.yml", "read_only: false\n", "read_only: false  # ours\n    env:\n      A: b  # too\n")
    before = shop.contents()
    shown = shop.succeed(CORRENTE, "add", "postgres")
    after = shop.contents()
    added = '      DATABASE_URL: "${postgresql.url}"\n    uses: [postgresql]\n'
    assert after[f"{ALL}/apps.yml"] == before[f"{ALL}/apps.yml"] + added
    assert after[f"{ALL}/main.yml"] == before[f"{ALL}/main.yml"]
    hosts, group = "inventories/prod/hosts.yml", "    postgresql:\n      hosts:\n        node1: {}\n"
    assert after[hosts] == before[hosts] + group
    assert "postgresql" in yaml.safe_load(after[f"{ALL}/images.lock.yml"])["registry_locked"]
    assert after[f"{ALL}/vault.yml"] == before[f"{ALL}/vault.yml"]
    assert "web uses postgresql, and gets DATABASE_URL." in shown
    assert "has postgresql already" in shop.succeed(CORRENTE, "add", "postgresql", "web") and shop.contents() == after
    assert not (shop.home / "ssh.log").exists()


def test_the_example_of_the_guide_gets_both_of_its_services_at_once(shop):
    page = (REPOSITORY / "docs/guides/deploy-an-application.md").read_text()
    example = re.findall(r"(?s)```yaml\n(.*?)```", page)[0]
    image = yaml.safe_load(shop.contents()[f"{ALL}/apps.yml"])["platform_apps"]["web"]["image"]
    write_files(shop.project, {f"{ALL}/apps.yml": re.sub(r"image: .*", f'image: "{image}"', example)})
    shown = shop.succeed(CORRENTE, "add", "postgresql")
    assert re.findall(r"Added the group (\w+)", shown) == ["postgresql", "redis"]


def test_an_older_project_gets_the_outage_and_the_secrets_and_keeps_its_own_variable(shop):
    settings = {**WRITTEN, "platform_accept_risks": ["EDGE_TOO_FEW_HOSTS"], "rollout_accept_outages": ["edge"]}
    shop.edit(f"{ALL}/main.yml", "platform_name:", f"{yaml.safe_dump(settings)}platform_name:")
    shop.edit(f"{ALL}/apps.yml", "hosts: app\n", "hosts: app\n    env: {REDIS_URL: 'redis://cache.example.org'}\n")
    secrets = {name: value for name, value in shop.vault().items() if not name.startswith("redis_")}
    password = shop.password_file.read_bytes().strip()
    (shop.project / ALL / "vault.yml").write_bytes(files.new_vault(secrets, password))
    shown = shop.succeed(CORRENTE, "add", "redis")
    after, vault = shop.contents(), shop.vault()
    assert "- edge\n- redis\n" in after[f"{ALL}/main.yml"]
    assert "keeps its own REDIS_URL" in shown and "redis://cache.example.org" in after[f"{ALL}/apps.yml"]
    assert secrets.items() < vault.items() and not any(value in shown for value in vault.values())


@pytest.mark.rare
@pytest.mark.parametrize("hosts", ["192.0.2.5", THREE])
def test_all_services_together_validate(shop, hosts):
    shutil.rmtree(shop.project)
    shop.create("--minimal", hosts=hosts)
    for service in ("neo4j", "postgresql", "mongodb", "redis", "minio"):
        shop.succeed(CORRENTE, "add", service)
    uses = yaml.safe_load(shop.contents()[f"{ALL}/apps.yml"])["platform_apps"]["web"]["uses"]
    assert uses == ["neo4j", "postgresql", "mongodb", "redis", "s3"]


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ("mariadb", "Accepted is one of postgresql, mongodb, redis, neo4j, minio, workflows, awx."),
        ("redis shop", "There is no application 'shop'."),
        ("redis --hosts node2", "Accepted are any of node1"),
        ("redis --hosts ,", "--hosts is ','"),
        ("redis --collection-version v1", "are for workflows and awx"),
        ("awx web", "are for data services"),
        ("workflows --collection-version a;b", "Accepted is a tag"),
    ],
)
def test_bad_input_changes_nothing(first, words, said):
    before = first.contents()
    code, shown = first.run(CORRENTE, "add", *words.split())
    assert code == 1 and said in shown and first.contents() == before, shown


@pytest.mark.parametrize(
    ("name", "old", "new", "said"),
    [
        ("apps.yml", "    hosts: app\n", "    hosts: app\n    uses: '{{ [] }}'\n", "is a template"),
        ("main.yml", "registry_sources: {}", "registry_sources: {redis: docker.io/team/absent:1}", "as it was"),
        ("main.yml", "platform_name:", "platform_security_profile: other\nplatform_name:", "as it was"),
    ],
    ids=["an entry that cannot be edited", "an image that is missing", "an inventory that is not valid"],
)
def test_a_failure_leaves_the_inventory_as_it_was(shop, name, old, new, said):
    shop.edit(f"{ALL}/{name}", old, new)
    before = shop.contents()
    code, shown = shop.run(CORRENTE, "add", "redis")
    assert code != 0 and said in shown and shop.contents() == before, shown
