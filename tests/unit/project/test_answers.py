# SPDX-License-Identifier: GPL-3.0-or-later
"""The answers to init, the profiles, the lock file and the controller's packages."""

from __future__ import annotations

import dataclasses
import pathlib
import re
import types
import typing as t

import pytest
import yaml
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import requirements, ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import answers, files, images, layout, machines
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.controller_setup import check_agent_keys, check_host_keys, check_packages
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

DEFAULTS = {name.removeprefix("init_"): value for name, value in yaml.safe_load((REPOSITORY / "roles/init/defaults/main.yml").read_text()).items()}
GIVEN = {**DEFAULTS, "hosts": "192.0.2.5", "domain": "shop.example.org", "image": "team/shop:1", "operations_networks": "192.0.2.99"}
OWN = images.Destination(registry="192.0.2.5:5000")
DIGEST = "sha256:" + "a" * 64


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("hosts", ""),
        ("hosts", "192.0.2.256"),
        ("hosts", "{{host}}"),
        ("domain", "localhost"),
        ("domain", "a.example.org\nb: c"),
        ("image", "shop'}}"),
        ("image", "build:{{ x }}"),
        ("port", "0"),
        ("backup_url", "s3://bucket"),
        ("backup_url", "bucket/path"),
        ("backup_url", "https://s3.example.org"),
        ("backup_url", "https://s3.example.org:70000/bucket"),
        ("backup_url", "https://s3.example.org/{{x}}"),
        ("backup_region", 'eu"west'),
        ("port", "８０"),
        ("user", "de ploy"),
        ("hosts", "root@192.0.2.5:99999"),
        ("hosts", "a@192.0.2.5,b@192.0.2.6"),
        ("hosts", "127.0.0.1"),
        ("hosts", "198.19.0.5"),
        ("domain", "192.0.2.5"),
        ("domain", "shop.example.org/store"),
        ("image", "ghcr.io/Team/Shop:1"),
        ("port", "http"),
        ("services", "mysql"),
        ("acme_directory", "http://acme.example.org"),
        ("vip", "192.0.2.5"),
        ("operations_networks", "0.0.0.0/0"),
        ("profile", "large"),
        ("environment", "../prod"),
        ("app", "redis"),
        ("app", "ops"),
        ("push_to", "team"),
        ("sources", {"nginx": 1}),
    ],
)
def test_a_bad_answer_is_named_with_its_value(key: str, value: t.Any) -> None:
    with pytest.raises(answers.InitError) as refused:
        answers.read({**GIVEN, key: value})
    assert [problem.partition(". Accepted is ")[0] for problem in refused.value.args] == [f"init_{key} is {value!r}"]


@pytest.mark.parametrize(
    ("typed", "read"),
    [
        ({"hosts": "root@192.0.2.5"}, {"user": "deploy", "from_root": True, "inspect_hosts": True}),
        ({"hosts": "root@192.0.2.5", "user": "ops"}, {"user": "ops", "from_root": True}),
        ({"user": "root"}, {"user": "deploy", "from_root": True}),
        ({"hosts": "ssh://ubuntu@Web.Example.org.:2222"}, {"user": "ubuntu", "hosts": [Login("web.example.org", "ubuntu", 2222)], "from_root": False}),
        ({}, {"inspect_hosts": False, "acme_directory": ""}),
        ({"operations_networks": ""}, {"inspect_hosts": True, "operations_networks": []}),
        ({"operations_networks": "192.0.2.200/24, 10.0.0.0/8"}, {"operations_networks": ["192.0.2.200/32", "10.0.0.0/8"]}),
        ({"domain": "HTTPS://Shop.Example.org/"}, {"domain": "shop.example.org"}),
        ({"domain": "bücher.example"}, {"domain": "xn--bcher-kva.example"}),
        ({"domain": "my-example.org"}, {"acme_directory": answers.LETS_ENCRYPT}),
        ({"domain": "my-example.org", "acme_directory": "none"}, {"acme_directory": ""}),
        ({"services": "Mongo, postgres"}, {"services": ["postgresql", "mongodb"]}),
        ({"services": "none", "port": "80:8000", "image": "."}, {"services": [], "port": 8000, "image": "build:."}),
        ({"hosts": ["192.0.2.10, 192.0.2.11, 192.0.2.12"], "services": "s3"}, {"profile": "three_hosts", "services": ["minio"]}),
        ({"hosts": "192.0.2.10 192.0.2.11"}, {"profile": "shared_hosts"}),
        ({"hosts": "a b c d e", "vip": "192.0.2.100"}, {"profile": "production"}),
        ({"hosts": "a b c d e", "services": "redis"}, {"profile": "shared_hosts"}),
    ],
)
def test_answers_are_taken_as_people_type_them(typed, read):
    found = answers.read({**GIVEN, **typed})
    assert {key: getattr(found, key) for key in read} == read


@pytest.mark.parametrize(
    ("typed", "cause"),
    [
        ({"image": "ghcr.io/Team/Shop:RC1"}, "Accepted is ghcr.io/team/shop:RC1, since"),
        ({"hosts": "a b c", "services": "minio", "app": "ui"}, "names a bucket"),
        ({"operations_networks": "0.0.0.0/0"}, "the controller needs only SSH"),
        ({"hosts": "ubuntu@192.0.2.5", "user": "deploy"}, "ubuntu as in init_hosts"),
        ({"hosts": "root@192.0.2.5", "inspect_hosts": False}, "in place of root"),
    ],
)
def test_a_refusal_gives_the_cause(typed, cause):
    with pytest.raises(answers.InitError, match=cause):
        answers.read({**GIVEN, **typed})


@pytest.mark.parametrize(("key", "value"), [("age_recipient", "AGE-SECRET-KEY-1ZQ7"), ("collection_url", "https://me:ZQ7!@example.org/a.git")])
def test_a_secret_in_the_wrong_place_is_not_repeated(key: str, value: str) -> None:
    with pytest.raises(answers.InitError) as refused:
        answers.read({**GIVEN, key: value})
    assert "ZQ7" not in str(refused.value)


@pytest.mark.parametrize(
    ("profile", "count", "services", "sizes", "risks"),
    [
        ("one_host", 1, [], {"edge": 1, "app": 1, "prometheus": 1, "backup": 1, "ops": 1}, []),
        ("three_hosts", 3, ["mongodb"], {"edge": 2, "app": 3, "mongodb": 3, "prometheus": 2, "backup": 2, "ops": 1}, []),
        ("production", 5, [], {"edge": 2, "app": 2, "prometheus": 2, "backup": 2, "ops": 1}, []),
        ("production", 12, ["redis", "minio"], {"edge": 2, "app": 5, "redis": 3, "minio": 4, "prometheus": 2, "backup": 2, "ops": 1}, []),
    ],
)
def test_a_profile_uses_every_host(profile: str, count: int, services: list[str], sizes: dict[str, int], risks: list[str]) -> None:
    found = layout.lay_out(profile, [f"192.0.2.{number}" for number in range(count)], services, registry=False)
    assert ({group: len(hosts) for group, hosts in found.groups.items()}, found.risks) == (sizes, risks)
    assert {host for hosts in found.groups.values() for host in hosts} == set(found.hosts)


@pytest.mark.parametrize(
    ("profile", "count", "seconds"),
    [
        ("shared_hosts", 2, []),
        ("three_hosts", 3, ["node2", "node1", "node2"]),
        ("shared_hosts", 4, ["node3", "node2", "node1"]),
        ("production", 5, ["app2", "app1", "app2"]),
    ],
)
def test_from_three_hosts_on_each_duty_has_a_second_host(profile: str, count: int, seconds: list[str]) -> None:
    groups = layout.lay_out(profile, [f"192.0.2.{number}" for number in range(count)], [], registry=True).groups
    assert [groups[name][:1] for name in layout.SPARED] == [groups["ops"]] * 3
    assert [host for name in layout.SPARED for host in groups[name][1:]] == seconds


def test_names_that_yaml_knows_stay_text() -> None:
    given = answers.read({**GIVEN, "app": "no", "hosts": "null", "image": "build:my app"})
    written = {item.path: item.content for item in files.files_of(given, [], machines.variables_of(given, []))}
    read = {name: yaml.safe_load(written[f"inventories/prod/{name}"]) for name in files.INVENTORY}
    assert read["hosts.yml"]["all"]["hosts"] == {"node1": {"ansible_host": "null"}}
    assert read["group_vars/all/apps.yml"]["platform_apps"]["no"]["build"] == "my app"


def test_the_default_images_are_those_of_the_tests() -> None:
    bases = {name: REPOSITORY / "images" / name for name in ("haproxy", "redis", "mongodb")}
    for name, folder in bases.items():
        base = images.DEFAULT_SOURCES[name].removeprefix("docker.io/library/").removesuffix("-noble")
        assert re.search(rf"(?m)^FROM {re.escape(base)}$", (folder / "Dockerfile").read_text()), name
    series = re.findall(r"[\d.]{3,}", images.DEFAULT_SOURCES["neo4j"])[0]
    assert f"NEO4J_VERSION={series}." in (REPOSITORY / "images/neo4j/Dockerfile").read_text()


def test_an_image_needs_a_source_and_a_built_one_a_registry() -> None:
    assert list(images.wanted(["frontend|nginx"], {}, OWN)) == ["nginx"]
    assert list(images.wanted(["frontend|nginx"], {"frontend": "build:web"}, OWN)) == ["frontend"]
    with pytest.raises(ImageError, match="api has no default"):
        images.wanted(["api"], {}, OWN)
    with pytest.raises(ImageError, match="No registry has keepalived"):
        images.wanted(["keepalived"], {}, images.Destination())


@pytest.mark.parametrize(
    ("sources", "destination", "update", "due"),
    [
        ({}, OWN, [], []),
        ({}, images.Destination("192.0.2.6:5000"), [], []),
        ({"a": "nginx:2"}, OWN, [], ["a"]),
        ({"c": "redis"}, OWN, [], ["c"]),
        ({}, images.Destination(push_to="ghcr.io/team"), [], ["b"]),
        ({}, images.Destination("192.0.2.5:5000", architecture="arm64"), [], ["b"]),
        ({}, OWN, ["all"], ["a", "b"]),
    ],
)
def test_what_is_resolved_again(sources: dict[str, str], destination: images.Destination, update: list[str], due: list[str]) -> None:
    before = {"a": "nginx:1", "b": "build:"}
    text = images.text_of({name: {**images.inputs_of(source, OWN), "digest": DIGEST} for name, source in before.items()}, OWN)
    assert images.stale({**before, **sources}, images.locked_in(text, "lock")[0], destination, update) == due


@pytest.mark.parametrize("text", ["<<<<<<< HEAD\na: b", "[]x", "platform_images: {}", "registry_locked: {a: {source: nginx, digest: 1}}", "text"])
def test_a_damaged_lock_file_is_refused(text: str) -> None:
    with pytest.raises(ImageError, match="is not a lock file"):
        images.locked_in(text, "lock")


def test_all_missing_packages_come_in_one_finding(tmp_path: pathlib.Path) -> None:
    needs = {"python": ["PyYAML>=5", "pytest>=999", "not-installed"], "programs": ["sh", "no-program"], "collections": ["community.crypto", "no.such"]}
    write_files(tmp_path, {"meta/controller.yml": needs})
    findings = Findings()
    check_packages(findings, [str(tmp_path)])
    (finding,) = findings.sorted()
    assert str(finding.fix).endswith("install not-installed 'pytest>=999' && sudo apt install no-program && ansible-galaxy collection install no.such")


def test_the_execution_environment_has_what_the_roles_need() -> None:
    listed = (REPOSITORY / "meta/ee-requirements.txt").read_text()
    needed = requirements.needs_of(map(str, (REPOSITORY / "roles").iterdir()))["python"]
    assert needed and [package for package in needed if f"\n{package}" not in listed] == []


@pytest.mark.parametrize(
    ("environment", "host", "warns"),
    [
        ({}, {}, False),
        ({"ANSIBLE_HOST_KEY_CHECKING": "False"}, {}, True),
        ({"ANSIBLE_HOST_KEY_CHECKING": "True"}, {}, False),
        ({"ANSIBLE_HOST_KEY_CHECKING": "False"}, {"ansible_host_key_checking": True}, False),
        ({"ANSIBLE_HOST_KEY_CHECKING": "False"}, {"ansible_connection": "local"}, False),
    ],
)
def test_unchecked_host_keys_are_reported(environment: dict[str, str], host: dict[str, t.Any], warns: bool) -> None:
    findings = Findings()
    check_host_keys(findings, {"a": host}, environment)
    assert findings.codes() == ["HOST_KEYS_UNCHECKED"] * warns


@pytest.mark.parametrize(("keys", "options", "warns"), [(4, "", True), (3, "", False), (4, "-o IdentitiesOnly=yes", False)])
def test_an_agent_with_more_keys_than_tries_is_reported(keys, options, warns):
    findings = Findings()
    variables = {"ansible_host": "127.0.0.1", "ansible_ssh_common_args": f"-F /dev/null {options}"}
    check_agent_keys(findings, {"a": 3}, keys, lambda _host: ssh.offers_all_keys(variables))
    assert findings.codes() == ["SSH_TOO_MANY_KEYS"] * warns


BUCKET = {"backup_url": "https://s3.example.org/Copies", "backup_access_key": "who", "backup_secret_key": "a/b+c="}


@pytest.mark.parametrize("url", ["s3.example.org/Copies", "s3:https://s3.example.org/Copies", " HTTPS://S3.example.org/Copies/"])
def test_a_bucket_is_read_as_people_type_it(url):
    assert answers.read({**GIVEN, **BUCKET, "backup_url": url}).backup_url == BUCKET["backup_url"]


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("backup_secret_key", ""),
        ("backup_secret_key", "hunter2 x"),
        ("backup_access_key", "{{hunter2}}"),
        ("backup_url", "https://who:hunter2@s3.example.org/bucket"),
    ],
)
def test_a_refusal_shows_no_key(key, value):
    with pytest.raises(answers.InitError) as refused:
        answers.read({**GIVEN, **BUCKET, key: value})
    (problem,) = refused.value.args
    assert problem.startswith(f"init_{key} is") and "hunter2" not in problem


def test_the_module_takes_answers_without_a_bucket():
    assert answers.read({key: value for key, value in GIVEN.items() if not key.startswith("backup_")}).backup_url == ""


@pytest.mark.parametrize(
    ("mib", "more", "expected"),
    [(970, {}, False), (1950, {}, True), (970, BUCKET, True), (970, {"services": "redis"}, True)],
)
def test_a_host_of_one_gib_gets_backups_only_if_something_calls_for_them(mib, more, expected):
    read = answers.read({**GIVEN, **more})
    read = dataclasses.replace(read, with_backups=machines.gets_backups(read, [types.SimpleNamespace(memory_mib=mib)]))
    assert ("backup" in files.layout_of(read).groups) == expected


@pytest.mark.parametrize(("hosts", "expected"), [("192.0.2.5", []), ("192.0.2.5,192.0.2.6", ["logsearch", "tracereceiver", "tracestore"])])
def test_several_hosts_get_the_servers_for_logs_and_traces(hosts, expected):
    assert sorted(files.optional_images(answers.read({**GIVEN, "hosts": hosts}))) == expected


@pytest.mark.parametrize(("mib", "expected"), [(970, False), (1950, True)])
def test_one_host_gets_small_monitoring_from_two_gib(mib, expected):
    wanted = machines.gets_monitoring([types.SimpleNamespace(memory_mib=mib)])
    read = dataclasses.replace(answers.read(GIVEN), with_monitoring=wanted)
    (main,) = (each.content for each in files.files_of(read, [], [{}]) if each.path.endswith("all/main.yml"))
    assert ("prometheus" in files.layout_of(read).groups) == expected
    assert (b"\nplatform_small_monitoring: true" in main) == expected


@pytest.mark.parametrize(("count", "nodes"), [(1, 1), (2, 1), (3, 3), (5, 4)])
def test_minio_has_one_node_or_a_cluster(count, nodes):
    addresses = [f"192.0.2.{number}" for number in range(count)]
    found = layout.lay_out(layout.profile_for(count, ["minio"]), addresses, ["minio"], registry=False)
    assert (len(found.groups["minio"]), found.risks) == (nodes, ["MINIO_TOO_FEW_NODES"] * (nodes == 3))
