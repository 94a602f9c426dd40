# SPDX-License-Identifier: GPL-3.0-or-later
"""Which stateful services restore_beside starts and `corrente db` opens, and which recipes a release renews."""

import types

import pytest
from ansible.errors import AnsibleError
from applications import BASE, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import databases, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import beside, drills
from ansible_collections.novacorrente.platform.programs.copies import drill_recipes, place

ENTRIES = {
    "shop": {"port": 80, "uses": ["db"]},
    "mailer": {"uses": ["db", "queue"]},
    "blog": {"port": 80},
    "db": {"ports": [3307], "stateful": True, "volumes": {"data": "/var/lib/mysql"}},
    "queue": {"ports": [5672], "stateful": True},
    "forge": {"port": 80, "stateful": True, "uses": ["redis"]},
}
APPS = {name: spec.parse(name, BASE | keys)[0] for name, keys in ENTRIES.items()}
STORES = ["postgresql", "volumes"]


@pytest.mark.parametrize(
    ("asked", "stores", "services"),
    [
        (["postgresql"], ["postgresql"], []),
        (["volumes"], ["volumes"], ["db", "queue"]),
        (["db", "postgresql"], STORES, ["db"]),
    ],
)
def test_what_is_restored_and_started(asked, stores, services):
    assert beside.choice_of(asked, STORES, APPS) == beside.Choice(stores, services)


@pytest.mark.parametrize("asked", [[], ["shop"], ["forge"], ["db", "edge"]])
def test_what_cannot_be_restored_beside(asked):
    with pytest.raises(Problem, match=r"restore_tier.* one or more of postgresql, volumes, db, queue,"):
        beside.choice_of(asked, STORES, APPS)


def test_the_report_says_how_to_connect_and_what_is_wrong():
    found = {"reached": "there", "password": "/run/key", "until": "later", "moment": "then", "wrong": [], "notes": []}
    restored = {"postgresql": {**found, "wrong": ["a table is damaged"]}, "volumes": found}
    text = "\n".join(beside.report(restored, {"db": "", "queue": "No room."}, "node1", "corrente"))
    assert "corrente db shell db --restored" in text and "db shell queue" not in text and "{" not in text
    assert "No room." in text and "a table is damaged" in text and text.count("/run/key") == 1


@pytest.mark.parametrize(
    ("app", "wanted", "has_store", "found"),
    [
        ("db", "", False, "db"),
        ("shop", "", False, "db"),
        ("shop", "", True, ""),
        ("shop", "db", True, "db"),
        ("shop", "queue", False, ""),
        ("mailer", "queue", False, "queue"),
        ("forge", "", True, ""),
        ("blog", "", False, ""),
    ],
)
def test_which_service_a_shell_opens(app, wanted, has_store, found):
    assert databases.stateful_service(app, wanted, APPS, has_store) == found


def test_one_of_two_services_is_not_guessed():
    with pytest.raises(databases.NoDatabase, match="uses db, queue"):
        databases.stateful_service("mailer", "", APPS, False)


def test_the_port_or_the_volume_tells_the_client():
    assert [databases.kind_of(APPS[name]) for name in ("db", "queue", "forge")] == ["mariadb", "rabbitmq", "other"]


def test_a_release_renews_its_own_recipe_and_those_of_its_callers(tmp_path):
    def original_of(name):
        if name == "forge":
            raise AnsibleError("The registry is down.")
        return types.SimpleNamespace(read=lambda: APPS[name], recipe=lambda: {"stores": ["new"]})

    settings = types.SimpleNamespace(directory=tmp_path)
    drill_recipes.remember(settings, {name: {"recipe": "old"} for name in [*APPS, "removed"]})
    entries, warnings = drills.entries_of(APPS, original_of, catalog_with(ENTRIES)[0], APPS.keys() - {"db", "forge"})
    drill_recipes.remember(settings, entries)
    renewed = {name: entry["recipe"] != "old" for name, entry in drill_recipes.remembered(settings).items()}
    assert renewed == {"shop": True, "db": True, "blog": False, "queue": False, "forge": False}
    assert warnings == ["The drill may not be able to start forge: The registry is down."]


def test_a_restored_service_is_open_as_long_as_the_restored_files_are_there(tmp_path):
    copy, mark = place.Place(types.SimpleNamespace(directory=tmp_path), "restored-db"), tmp_path / "db.started"
    mark.touch()
    assert not copy.is_open()
    copy.note(stays_with=str(mark))
    assert copy.is_open()
    mark.unlink()
    assert not copy.is_open()
