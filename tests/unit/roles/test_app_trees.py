# SPDX-License-Identifier: GPL-3.0-or-later
"""A further application changes only the trees that the engine writes. No role runs that would write another."""

import pytest
from new_projects import RUN, SECRETS, STORES, THREE, new_project
from plays import write_files
from templates import REPOSITORY, evaluate, inventory

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml

ROLES = "host docker tls registry prometheus prometheus_portal prometheus_grafana healing logstore logsearch tracestore"
SHOP = {"hosts": "app", "image": "team/shop:1", "port": 80, "routes": ["/"], "volumes": {"files": "/files"}}
SHOP["uses"] = ["postgresql", "mongodb", "redis", "neo4j", "s3"]
WIKI = {**SHOP, "routes": [{"host": "wiki.example.org"}], "metrics": "/metrics", "tcp_ports": [2222]}
FURTHER = {"wiki": WIKI, "index": {"hosts": "app", "image": "team/shop:1", "schedule": "@daily", "uses": ["wiki"]}}
OF_TASKS = {**read_yaml(f"{REPOSITORY}/roles/logstore/defaults/main.yml"), "__backup_member": "node1"}
OF_TASKS.update(__backup_member_root="/srv", __backup_member_address="192.0.2.1")


@pytest.fixture(scope="module")
def projects(tmp_path_factory):
    found = []
    for apps in ({"shop": SHOP}, {"shop": SHOP, **FURTHER}):
        settings = {**SECRETS, "platform_observability": True, "tls_acme_directory": "https://acme.example.org"}
        path = new_project(tmp_path_factory.mktemp("project"), settings, hosts=THREE, services=",".join(STORES))
        write_files(path, {"group_vars/all/apps.yml": {"platform_apps": apps}})
        catalog = evaluate("platform", "{{ __platform_catalog }}", inventory(path))
        assert apps.keys() <= catalog.keys()
        found.append((inventory(path), {**RUN, "__platform_catalog": catalog, "inventory_dir": "/prod"}))
    return found


def written_by_the_engine(role):
    file = REPOSITORY / "roles" / role / "vars/main.yml"
    stated = read_yaml(str(file)).get(f"__{role}_app_trees", {}).values() if file.exists() else ()
    return {each.get("tree", "files") for options in stated for each in (options, *options.get("before", ()))}


@pytest.mark.parametrize("role", [*ROLES.split(), "volume_backup", "backup"])
def test_no_other_tree_reads_the_applications(projects, role):
    folder, stated = REPOSITORY / "roles" / role / "templates", written_by_the_engine(role)
    paths = [path for path in sorted(folder.rglob("*.j2")) if path.relative_to(folder).parts[0] not in stated]
    given = {"paths": list(map(str, paths)), "ansible_search_path": [str(folder.parent)]}
    text = "{{ dict(paths | zip(query('ansible.builtin.template', *paths))) }}"
    before, after = (evaluate(role, text, of, **{**run, **OF_TASKS, **given}) for of, run in projects)
    assert before == after
