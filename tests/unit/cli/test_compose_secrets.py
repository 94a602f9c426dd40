# SPDX-License-Identifier: GPL-3.0-or-later
"""What a Compose file does not show is encrypted, unless it is plainly harmless."""

import pytest
from plays import write_files

from corrente.compose import reader, report, stores, translation
from corrente.compose.model import Choices, Target

UNKNOWN = {"LOJA": "verde-manga-71", "ACESSO": "abacaxi2044"}
HARMLESS = {"LOG_LEVEL": "info", "PORT": "8000", "VITE_SHOP": "north", "SEARCH": "http://search:81/v1"}
VALUES = UNKNOWN | HARMLESS
WAYS = {
    "env_file": {"env_file": ".env"},
    "names alone": {"environment": list(VALUES)},
    "a list": {"environment": [f"{name}=${name}" for name in VALUES]},
    "a dictionary": {"environment": {name: f"${{{name}:-other}}" for name in VALUES}},
}


def imported(folder, web, values, **others):
    services = {"web": {"image": "x", "ports": ["80:8000"], **web}, "search": {"image": "y", "expose": ["81"]}}
    lines = "".join(f"{name}={value}\n" for name, value in values.items())
    write_files(folder, {"compose.yaml": {"services": services | others}, ".env": lines})
    target = Target(folder, "app", stores.KINDS, ["app"])
    return translation.translate(reader.read(folder / "compose.yaml", None, {}), target, Choices())


@pytest.mark.parametrize("web", WAYS.values(), ids=WAYS)
def test_unknown_values_are_encrypted(tmp_path, web):
    entry = imported(tmp_path, web, VALUES).named("web").entry
    assert (entry["secrets"], entry["env"]) == (UNKNOWN, HARMLESS)


def test_what_the_compose_file_shows_stays_plain(tmp_path):
    given = {"LOJA": "north", "THEME": "${THEME:-dark}", "LISTEN": ":${PORT}", "LINK": "to-${ACESSO}"}
    entry = imported(tmp_path, {"env_file": ".env", "environment": given}, VALUES).named("web").entry
    assert entry["secrets"] == {"ACESSO": "abacaxi2044", "LINK": "to-abacaxi2044"}


def test_a_preview_keeps_the_user_and_the_database_of_a_server(tmp_path):
    server = {"image": "mariadb:11", "environment": {"MARIADB_USER": "$DB_USER", "MARIADB_DATABASE": "shop"}}
    values = {"DB_HOST": "db", "DB_USER": "ann", "SMTP_USER": "bob"}
    stack = imported(tmp_path, {"env_file": ".env"}, values, db=server)
    assert stack.named("web").entry["secrets"] == {"SMTP_USER": "bob"}
    assert stack.named("db").entry["env"]["MARIADB_USER"] == "ann"


def test_a_value_that_cannot_be_encrypted_is_named(tmp_path):
    stack = imported(tmp_path, {"env_file": ".env"}, {"shop.loja": "north"})
    assert "shop.loja is not encrypted" in report.for_terminal(stack)
