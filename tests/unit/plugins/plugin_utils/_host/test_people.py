# SPDX-License-Identifier: GPL-3.0-or-later
"""People: what validation refuses, and their accounts."""

from __future__ import annotations

import pytest
from staff import KEY, PASSWORDS, PEOPLE, VARIABLES

from ansible_collections.novacorrente.platform.plugins.modules._host_people import GROUP, Account, plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.people import people_accounts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.people import problems


def accounts(service, people=PEOPLE, former=()):
    return people_accounts({"people": people, "passwords": PASSWORDS, "former": former}, service)


@pytest.mark.parametrize(
    ("person", "values", "variable"),
    [
        ({}, {}, None),
        ({"name": "Dora ALL"}, {}, "platform_people[3].name"),
        ({"name": "carla_s"}, {}, "platform_people[3].name"),
        ({}, {"ansible_user": "dora"}, "platform_people[3].name"),
        ({"keys": [KEY + KEY]}, {}, "An entry of platform_people[3].keys"),
        ({"keys": ["ssh-ed25519 AAAAsecret00"]}, {}, "An entry of platform_people[3].keys"),
        ({"keys": ["-----BEGIN secret"]}, {}, "An entry of platform_people[3].keys"),
        ({}, {"platform_people_passwords": {"dora": "secret"}}, "platform_people_passwords.dora"),
    ],
)
def test_validation_names_the_variable_and_shows_no_secret(person, values, variable):
    found = list(problems({**VARIABLES, "platform_people": [*PEOPLE, {"name": "dora", "role": "viewer", "keys": [], **person}], **values}))
    assert [each[0] for each in found] == ([variable] if variable else [])
    assert not any("secret" in shown.replace("<secret", "") for _variable, shown, _accepted in found)


def test_who_may_not_log_in_has_an_absent_account():
    people = [*PEOPLE[1:], {**PEOPLE[0], "state": "absent"}, {"name": "dora", "role": "admin"}]
    states = {user["access_key"]: user["state"] for user in accounts("s3", people, ["eva", "carla_s"])["users"]}
    assert states == {"person_ana": "absent", "person_bruno": "present", "person_carla_s": "present", "person_dora": "absent", "person_eva": "absent"}
    assert [user["name"] for user in accounts("neo4j community")["present"]] == ["person_ana"]
    assert accounts("s3", []) == {"users": [], "present": [], "policies": []}


def test_a_host_keeps_its_own_accounts_and_the_one_that_is_logged_in():
    seen = {"ana": Account("/bin/bash", frozenset([GROUP, "docker"]), False), "backup": Account("/bin/sh", frozenset(), False)}
    assert plan(["ana"], seen, [GROUP], "ana") == [["usermod", "--shell", "/bin/bash", "--groups", GROUP, "--expiredate", "", "ana"]]
    for people, login, says in ((["ana", "backup"], "", "names backup"), (["ana", "docker"], "", "names docker"), ([], "ana", "no longer has ana")):
        with pytest.raises(ValueError, match=says):
            plan(people, seen, [GROUP, "docker"], login)
