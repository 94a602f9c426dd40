# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions about backups of volumes, on the controller and on the backup host."""

from __future__ import annotations

import hashlib
import json

import pytest
from applications import BASE, DOMAIN, GROUPS, catalog_with
from backup_program import code, part, settings_in
from templates import evaluate, inventory, render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import sharing, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.records import data_names_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds, stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import teardown
from ansible_collections.novacorrente.platform.programs.volumes.agent.host import Host
from ansible_collections.novacorrente.platform.programs.volumes.sets import Place, destinations, selected


def platform(name="shop", backup=("b1",)):
    groups = {"app": GROUPS["app"], "redis": ["d1"], "backup": backup}
    catalog, problems = with_applications(own_sources(), {name: BASE}, "roles/app", groups, {}, DOMAIN)
    assert not problems
    return catalog, stores.backups(catalog, bool, lambda _host, _name: None)


@pytest.mark.parametrize("name", ["shop", "volumes"])
def test_every_host_of_an_application_is_backed_up_if_there_is_a_backup_host(name):
    catalog, found = platform(name)
    assert (found["volumes"]["hosts"], found["volumes"]["applications"]) == (["a1", "a2"], {name: ["a1", "a2"]})
    assert stores.restore_problems(found, ["volumes"], "shop/uploads") == []
    assert teardown.rebuild(catalog, found, ["volumes"])["problems"]
    assert "groups app." in teardown.removal({}, catalog, GROUPS, "a1", [])["problems"][0]
    assert "volumes" not in platform(name, backup=())[1]


@pytest.mark.parametrize(
    ("survivors", "before", "asked", "since"),
    [
        ("", {}, [], None),
        ("a1", {}, ["redis"], None),
        ("a1", {"volumes": 5}, [], None),
        ("a1 a2", {"volumes": None}, ["redis"], None),
        ("a1 a2", {"volumes": 5}, [], 5),
        ("a1 a2", {}, ["redis"], 9),
    ],
)
def test_a_recovery_misses_the_volumes_if_any_host_is_empty(survivors, before, asked, since):
    running = dict.fromkeys(survivors.split(), ["shop"])
    assert stores.recovery(platform()[1], running, before, asked, 9)["volumes"] == since


def test_no_backup_is_made_until_a_recovery_has_restored_the_volumes(tmp_path):
    (tmp_path / "recovery.json").write_text('{"volumes": null, "postgresql": 5}')
    answer = part("backup.jobs").back_up(settings_in(tmp_path, tiers={"volumes": {}}), "volumes", defers=True)
    assert "disaster_recovery.yml" in answer["deferred"] and not (tmp_path / "sets/volumes").exists()


@pytest.mark.parametrize(
    ("keys", "has_backups", "problem"),
    [
        ({"before_backup": "dump --all"}, True, ""),
        ({"backup": "no"}, False, ""),
        ({"from": "other"}, False, ""),
        ({}, False, "is not backed up"),
        ({"before_backup": ""}, True, "is empty"),
        ({"before_backup": "dump > /up/file"}, True, "needs a shell"),
        ({"before_backup": "dump", "backup": False}, True, "never runs"),
        ({"from": "other", "backup": False}, True, "platform_apps.other.volumes.up"),
        ({"backup": "daily"}, True, "volumes.up.backup ('daily')"),
        ({"before_backup_seconds": 0}, True, "before_backup_seconds"),
    ],
)
def test_the_keys_of_a_volume(keys, has_backups, problem):
    app, problems = spec.parse("shop", {**BASE, "volumes": {"up": {"path": "/up", **keys}}})
    said = " ".join(map(str, problems or sharing.backup_problems(app, "up", has_backups)))
    assert problem in said and bool(said) == bool(problem)


@pytest.mark.parametrize(
    ("then", "now", "wanted"),
    [
        ("a b", "b a", {"a": "a", "b": "b"}),
        ("a b", "b c", {"a": "c", "b": "b"}),
        ("a b", "d c", {"a": "c", "b": "d"}),
        ("a b", "b", {"b": "b"}),
        ("b", "a b", {"b": "b"}),
        ("a", "", {}),
    ],
)
def test_the_host_that_gets_a_volume(then, now, wanted):
    found = destinations([Place("shop", "up", host) for host in then.split()], {"shop": now.split()})
    assert {place.host: host for place, host in found.items()} == wanted


@pytest.mark.parametrize(("only", "count"), [("", 4), ("shop", 3), ("shop/up", 2), ("shop/up/a, shop2", 2)])
def test_what_restore_only_names(only, count):
    hosts = dict.fromkeys(map(Place.of, ["shop/up/a", "shop/up/a.b", "shop/up.2/a", "shop2/up/a"]), "a")
    assert len(selected(hosts, only, {})) == count
    assert code(lambda: selected(hosts, f"{only},up", {})) == "NOT_THERE"


@pytest.mark.parametrize("only", ["shop", "shop/up", "shop/up/a", "web", "web/up"])
def test_a_renamed_application_is_restored_and_held_by_either_name(only):
    hosts = dict.fromkeys(map(Place.of, ["web/up/a", "blog/up/a"]), "a")
    assert list(selected(hosts, only, {"web": "shop"})) == [Place.of("web/up/a")]
    with pytest.raises(Exception, match=r"the backup has: blog/up/a, shop/up/a\."):
        selected(hosts, "other", {"web": "shop"})
    catalog, _problems = catalog_with({"shop": {"data_name": "web"}, "blog": {"ports": [9000]}})
    records = {name: {"data": [{"tier": "volumes", "name": f"{stored}/up"}]} for name, stored in data_names_of(catalog).items()}
    assert holds.users(catalog, ["volumes"], only, records) == ["shop"]


@pytest.mark.parametrize("name", ["../../etc", "/etc/ssh", "shop/../a", "shop/up", "shop/up/a/b"])
def test_a_name_cannot_leave_the_set(name):
    assert code(lambda: Place.of(name)) == "FORGED"


def test_the_settings_of_both_sides_and_the_alerts():
    groups = inventory()[0]
    apps = {"shop": {**BASE, "hosts": "edge", "volumes": {"up": {"path": "/up", "before_backup": "dump 'a b'"}}}}
    given = {"platform_apps": apps, "platform_ca_passphrase": "of the CA", "groups": groups}
    host = groups["edge"][0]
    agent = render("volume_backup", "etc/platform-volumes/settings.json", "files", inventory_hostname=host, **given)
    socket = render("volume_backup", "etc/systemd/system/platform-volumes.socket", "files", inventory_hostname=host, **given)
    driver = evaluate("backup", "{{ __backup_drivers.volumes }}", **given)
    logins = stores.logins(platform()[0], ["volumes"], lambda _, name: evaluate("backup", f"{{{{ {name} }}}}", **given))
    settings, password = Host(**json.loads(agent)), logins["volumes"]["password"]
    assert settings.volume("shop/up").options["before_backup"] == ["dump", "a b"]
    assert settings.password_digest == hashlib.sha256(password.encode()).hexdigest()
    assert password not in agent + str(driver) and "-password" not in agent
    assert f"ListenStream={driver['agents'][host]}\n" in socket
    assert 'tier="volumes"' in render("prometheus", "etc/prometheus/platform/rules/backup.yml", "files", **given)
