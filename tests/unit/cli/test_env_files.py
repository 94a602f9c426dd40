# SPDX-License-Identifier: GPL-3.0-or-later
"""What `env import` reads from exports and .env files, and what it leaves readable."""

import json
import re
import shlex

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from corrente.env_files import read
from corrente.errors import Failure
from corrente.variables import is_harmless

PIECES = [*"'\"\\$`! \n\r\t#=naé\u2028", "\\n", "$A", "$(a)", "'\\''", "export "]
VALUES = st.dictionaries(st.sampled_from("ABC"), st.lists(st.sampled_from(PIECES), max_size=6).map("".join), min_size=1)


def in_double_quotes(value):
    return '"' + re.sub(r'["\\$`!]', r"\\\g<0>", value).replace("\n", "\\n") + '"'


def as_heroku(value):
    if "'" in value or "\n" in value:
        return in_double_quotes(value)
    return "'" + value.replace("\\", "\\\\") + "'" if re.search(r"[^\w.-]", value) else value


def as_dokku(values, prefix, separator):
    return separator.join(f"{prefix}{name}='" + value.replace("'", "'\\''") + "'" for name, value in values.items())


WRITERS = {
    "heroku --shell": lambda values: "".join(f"{name}={as_heroku(value)}\n" for name, value in values.items()),
    "json": json.dumps,
    "json-list": lambda values: json.dumps([{"name": name, "value": value} for name, value in values.items()]),
    "exports": lambda values: as_dokku(values, "export ", "\n") + "\n",
    "docker-args": lambda values: as_dokku(values, "--env=", " "),
    "shell": lambda values: as_dokku({**values, "Z": ""}, "", " "),
    "envfile": lambda values: "\n".join(f"{k}={in_double_quotes(v)}".replace("\r", "\\r") for k, v in values.items()),
}


@pytest.mark.parametrize("form", WRITERS)
@settings(derandomize=True, max_examples=150, deadline=None)
@given(values=VALUES)
def test_an_export_is_read_to_the_byte(form, values):
    found = read(WRITERS[form](values), "it")
    assert {name: value for name, value in found.values.items() if name != "Z"} == values


@pytest.mark.parametrize("end", ["\n", "\r\n"])
def test_the_backslashes_of_heroku_are_removed_and_named(end):
    lines = [r"""JSON='{"key":"A\\nB"}'""", r"USER='OFFICE\\mailer'", r'''MAIL="it's\!fine\`1"''', "P='pa$$1wor$D'", ""]
    found = read(end.join(lines), "it")
    assert list(found.values.values()) == [r'{"key":"A\nB"}', r"OFFICE\mailer", "it's!fine`1", "pa$$1wor$D"]
    assert list(found.remarks.values()) == [["JSON", "USER", "MAIL"]]
    assert read(end.join(lines), "it", is_dotenv=True).values["USER"] == r"OFFICE\\mailer"


@pytest.mark.parametrize("other", ["# mail", "URL=https://example.org", 'A="a"', "A='a'"])
def test_a_file_that_heroku_would_not_write_keeps_its_backslashes_and_names_them(other):
    found = read(f"{other}\nUSER='a\\\\b'\n", "it")
    assert found.values["USER"] == r"a\\b" and list(found.remarks.values()) == [["USER"]]


@pytest.mark.parametrize("text", [r"export A='it'\''s open'", "# a\nA=" + shlex.quote("it's open") + " # b\nB=1"])
def test_the_apostrophe_of_a_shell(text):
    assert read(text, "it").values["A"] == "it's open"


@pytest.mark.parametrize(
    "value",
    [
        *("$(cat config/master.key)", '"$(op read x)"', "`cat key`", "a$(b)", "$KEY", "${KEY}", '"${KEY:-a}"'),
        *("postgres://u:${PASSWORD}@db", "op://vault/item/key", "x-$FIRST", "ref+vault://a#b"),
    ],
)
def test_a_line_that_says_where_a_value_comes_from_is_not_imported(value):
    found = read(f"FIRST=$(fetch)\nKEY={value}\nB=b", "it")
    assert (found.values, found.pointers) == ({"B": "b"}, ["FIRST", "KEY"])


@pytest.mark.parametrize(
    ("value", "expected"),
    [("'$(a)'", "$(a)"), ("'$KEY'", "$KEY"), ("pa$sw0rd", "pa$sw0rd"), ("$2b$12$a", "$2b$12$a"), ("$$(a)", "$(a)")],
)
def test_a_dollar_sign_in_a_password_is_text(value, expected):
    assert read(f"# a\nKEY={value}", "it").values == {"KEY": expected}


def test_an_earlier_line_is_filled_in_and_remembered():
    found = read('A=a\nB="${A}b"\nC=$B/c', "it")
    assert (found.values["C"], found.sources["C"]) == ("ab/c", {"A", "B"})


def test_lines_that_multiply_each_other_stay_small():
    found = read("A0=aaaaaaaa\n" + "".join(f"A{n + 1}={f'$A{n}' * 8}\n" for n in range(40)), "it")
    assert max(map(len, found.values.values())) < 1 << 18


@pytest.mark.parametrize("text", ['{"A": {"hush": 1}}', '{"A": "hush"', '[{"hush": 1}]', "=== a Config Vars\nA: hush"])
def test_a_broken_export_is_refused_without_its_values(text):
    with pytest.raises(Failure, match="(?i)json") as refused:
        read(text, "it")
    assert "hush" not in refused.value.message


def test_only_what_is_plainly_harmless_stays_readable():
    secret = "DB_SENHA=verde-manga-71 CHAVE_API=abacaxi2044 DBPW=caju88 TOTP=JBSWY3DP CODIGO=123456"
    secret += " DATABASE_URL=postgres://u:p@db SLACK_URL=https://example.org/T0/B0 DB_CONNECTION=u:p@db PIN=0000"
    secret += " HASLO=kot SUPPORT=1234"
    secret += " SENHA_ENV=manga SECRET_KEY_BASE=abc SENHA_DATABASE=manga MDP_SERVER=p@ss TOKEN_VERSION=abc"
    plain = "LOG_LEVEL=info PORT=8000 DEBUG=False A= TZ=America/Sao_Paulo LANG=pt_BR.UTF-8 AWS_REGION=sa-east-1"
    plain += " ALLOWED_HOSTS=a.example,*.b.example APP_URL=https://example.org/ TOKEN_TTL=15m MEDIA_ROOT=/srv/media"
    plain += " DJANGO_SETTINGS_MODULE=shop.settings.production spring.profiles.active=prod WEB_CONCURRENCY=4"
    assert [each for each in f"{secret} {plain}".split() if is_harmless(*each.split("=", 1))] == plain.split()
