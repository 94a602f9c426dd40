# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role mongodb gives a member: its configuration, its keys, the members of the set, the app's indexes."""

from __future__ import annotations

import json
import pathlib
import re
import sys
import typing as t

import pytest
import templates
import yaml
from mongodb_role import KEY, OTHER_KEY, SECRETS, render

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]


@pytest.mark.parametrize(("limit", "cache"), [("512m", 0.25), ("1024m", 0.25), ("2g", 0.5), ("4096m", 1.5), ("16g", 7.5)])
def test_the_cache_follows_the_memory_limit(limit: str, cache: float) -> None:
    """https://www.mongodb.com/docs/manual/core/wiredtiger/#memory-use"""
    document = yaml.safe_load(render("config/mongod.conf", mongodb_memory_limit=limit))
    assert document["storage"]["wiredTiger"]["engineConfig"]["cacheSizeGB"] == cache


@pytest.mark.parametrize(("value", "keys"), [(KEY, [KEY]), ([KEY, OTHER_KEY], [KEY, OTHER_KEY])])
def test_the_key_file_is_a_list_also_of_one(value: t.Any, keys: list[str]) -> None:
    from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.settings import key_file_keys

    text = templates.render("mongodb", "secrets/keyfile", **SECRETS, mongodb_keyfile=value)
    assert yaml.safe_load(text) == key_file_keys(text) == keys


def test_the_container_is_confined_and_has_time_to_hand_over() -> None:
    service = yaml.safe_load(render("compose.yml"))["services"]["mongodb"]
    assert int(service["stop_grace_period"].removesuffix("s")) >= 120
    assert (service["read_only"], service["cap_drop"], service["user"]) == (True, ["ALL"], "10030:10030")
    assert "environment" not in service
    assert KEY not in json.dumps(service)


def variables(**host: t.Any) -> t.Any:
    """The role's variables on the first member; ``host`` are facts of the last one."""
    groups, hostvars = templates.inventory()
    hostvars = {**hostvars, groups["mongodb"][-1]: {**hostvars[groups["mongodb"][-1]], **host}}
    values: dict[str, t.Any] = {}
    for path in ("platform/defaults", "mongodb/defaults", "mongodb/vars"):
        values.update(templates.LOADER.load_from_file(str(REPOSITORY / "roles" / path / "main.yml"), trusted_as_template=True) or {})
    values.update(hostvars[groups["mongodb"][0]], **SECRETS, mongodb_keyfile=KEY, hostvars=hostvars, groups=groups)
    return templates.Templar(loader=templates.LOADER, variables=values)


def test_the_members_are_the_hosts_of_the_group_with_their_zones() -> None:
    from ansible.template import trust_as_template

    members = variables(mongodb_hidden=True, mongodb_delay=3600, mongodb_votes=0, mongodb_oplog_mb=9000).template(trust_as_template("{{ mongodb_members }}"))
    plain = {"priority": 1.0, "votes": 1, "hidden": False, "delay": 0, "oplog_mb": variables().template(trust_as_template("{{ mongodb_oplog_mb }}"))}
    assert members == [
        {"host": "192.0.2.11:27017", **plain, "tags": {"zone": "a"}},
        {"host": "192.0.2.12:27017", **plain, "tags": {"zone": "b"}},
        {"host": "192.0.2.13:27017", "priority": 0.0, "votes": 0, "hidden": True, "delay": 3600, "oplog_mb": 9000, "tags": {"zone": "c"}},
    ]


def test_the_indexes_are_those_that_the_app_makes(monkeypatch: pytest.MonkeyPatch) -> None:
    """Two lists of one thing, as roles and apps are released apart; this keeps them equal."""
    pymongo = pytest.importorskip("pymongo")
    from ansible.template import trust_as_template

    source = (REPOSITORY / "examples/pipeline/source/api/app/schema.py").read_text()
    # The app's own packages are not installed here: only its data is read.
    names = re.search(r"^INSIGHTS, OUTBOX = .*$", source, re.MULTILINE)
    data = re.search(r"^_ORDER = .*?^CONSTRAINTS", source, re.MULTILINE | re.DOTALL)
    assert names and data
    scope: dict[str, t.Any] = {"pymongo": pymongo}
    exec(f"{names.group()}\n{data.group().removesuffix('CONSTRAINTS')}", scope)  # noqa: S102 - our own source
    app = {(name, model.document["name"]): model.document for name, models in scope["INDEXES"].items() for model in models}

    from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.configure import index_document
    from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.settings import index_of

    wanted = variables().template(trust_as_template("{{ mongodb_indexes }}"))
    defaults = {"unique": False, "sparse": False, "expire_after_seconds": None}
    role = {(item["collection"], item["name"]): index_document({**defaults, **item}) for item in wanted}
    assert {key: index_of(document) for key, document in role.items()} == {key: index_of(document) for key, document in app.items()}
    assert {item["database"] for item in wanted} == {"platform"}


def test_only_the_standard_library_and_pymongo_are_asked_of_a_host() -> None:
    source = (REPOSITORY / "roles/mongodb/templates/release/config/rotate-certificates.py").read_text()
    imported = {line.split()[1].split(".")[0] for line in source.splitlines() if line.startswith(("import ", "from "))}
    assert imported - sys.stdlib_module_names == {"pymongo"}
