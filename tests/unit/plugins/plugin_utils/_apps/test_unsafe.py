# SPDX-License-Identifier: GPL-3.0-or-later
"""Placeholders and debuggers are refused in a public application, and nothing that only looks like them is."""

import base64
import random
import re
import string

import pytest
import yaml
from ansible.template import Templar
from owner_system import Validation, prod
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.placeholder_keys import is_placeholder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import unsafe

PRIVATE = {"image": "example.org/shop:1", "hosts": "api", "port": 8000}
PUBLIC = {**PRIVATE, "routes": [{"host": "shop.example.org"}]}
UNSAFE = {"env": {"FLASK_DEBUG": "1"}, "secrets": {"SECRET_KEY": "changethis"}}
LOGINS = {"logins": {"ana": "green-lamp-17"}}


def problems(entry):
    app, faults = spec.parse("shop", entry)
    assert not faults
    return list(unsafe.problems(app))


def refused(entry):
    return [problem.key for problem in problems(entry)]


@pytest.mark.parametrize(
    "value",
    [
        *["changethis", "changeme", "change-me", "CHANGE_ME", "ChangeMe123!", "changeit", "pleasechangeme"],
        *["!ChangeThisMercureHubJWTSecretKey!", "change-me-in-production", "replace with a long key", "changeme\n"],
        *["your-secret-here", "YOUR_API_KEY", "your-256-bit-secret", "<your value here>", "yourpassword"],
        *["django-insecure-4f!x9Qz$k2", "insecure-key-for-dev", "toBeModified", "placeholder", "secret-goes-here"],
    ],
)
def test_a_placeholder(value):
    assert is_placeholder(value)


@pytest.mark.parametrize(
    "value",
    [
        *["", "hush", "exchangeme", "changeitem", "correct-horse-your-battery", "insecure-walrus-pencil-orbit"],
        *["x9Kchangeme7Qp2LmX4", "k3J-changeme-9fQz", "qZ_your-key_T4b8Xw", "aQxZ-changeme-pLwRtY", "Zq8_insecure_T4k"],
        *["${postgresql.password}", "/run/secrets/key", "change me " * 100],
    ],
)
def test_no_placeholder(value):
    assert not is_placeholder(value)


def test_no_random_value_is_a_placeholder():
    chance = random.Random(1)
    for _ in range(2000):
        data, letters = chance.randbytes(24), "".join(chance.choices(string.ascii_letters, k=24))
        for value in (data.hex(), base64.urlsafe_b64encode(data).decode(), letters):
            assert not is_placeholder(value)
        assert not is_placeholder(f"{data.hex()[:24]}changeme{data.hex()[24:]}")


@pytest.mark.parametrize(
    ("name", "keys", "is_refused"),
    [
        ("SECRET_KEY", {}, True),
        ("FIRST_SUPERUSER_PASSWORD", {}, True),
        ("FEEDBACK_TOKEN", {}, True),
        ("PGADMIN_DEFAULT_PASSWORD", {}, True),
        ("SITE_TITLE", {}, False),
        ("STRIPE_PUBLISHABLE_KEY", {}, False),
        ("DB_PASSWORD", {}, False),
        ("PGPASSWORD", {}, False),
        ("EMAIL_HOST_PASSWORD", {}, False),
        ("MEILI_MASTER_KEY", {"uses": ["meilisearch"]}, False),
        ("MEILI_MASTER_KEY", {}, True),
        ("POSTGRES_PASSWORD", {}, False),
        ("POSTGRES_PASSWORD", {"image": "example.org/postgres-admin:1"}, False),
        ("POSTGRES_PASSWORD", {"image": "docker.io/library/postgres:17"}, True),
        ("MINIO_ROOT_PASSWORD", {"image": "quay.io/minio/minio"}, True),
    ],
)
@pytest.mark.parametrize("key", ["env", "secrets", "secret_files"])
def test_which_names_are_keys_to_the_site(key, name, keys, is_refused):
    assert refused({**PUBLIC, **keys, key: {name: "changeme"}}) == [f"{key}.{name}"] * is_refused


@pytest.mark.parametrize(
    ("name", "value", "others", "is_refused"),
    [
        ("FLASK_DEBUG", "1", {}, True),
        ("DJANGO_DEBUG", "on", {}, True),
        ("APP_DEBUG", "true", {}, True),
        ("DEBUG", "True", {}, True),
        ("DEBUG", "1", {"DJANGO_SETTINGS_MODULE": "shop.settings"}, True),
        ("DEBUG", "true", {"ALLOWED_HOSTS": "*"}, True),
        ("NODE_OPTIONS", "--inspect=0.0.0.0:9229", {}, True),
        ("JAVA_TOOL_OPTIONS", "-agentlib:jdwp=transport=dt_socket,server=y,address=*:5005", {}, True),
        ("DEBUG", "1", {}, False),
        ("DEBUG", "False", {"ALLOWED_HOSTS": "*"}, False),
        ("DEBUG", "express:*", {"SECRET_KEY": "hush"}, False),
        ("DEBUG", "*", {}, False),
        ("FLASK_DEBUG", "0", {}, False),
        ("LOG_LEVEL", "debug", {}, False),
        ("SQL_DEBUG", "true", {}, False),
        ("NODE_ENV", "development", {}, False),
        ("NODE_OPTIONS", "--inspect", {}, False),
        ("NODE_OPTIONS", "--inspect=127.0.0.1:9229", {}, False),
    ],
)
def test_variables_for_debugging(name, value, others, is_refused):
    assert refused({**PUBLIC, "env": {name: value, **others}}) == [f"env.{name}"] * is_refused


@pytest.mark.parametrize(
    ("command", "is_refused"),
    [
        ("python manage.py runserver 0.0.0.0:8000", True),
        ("sh -c './manage.py migrate && ./manage.py  runserver'", True),
        ("flask --app shop --debug run", True),
        ("node --inspect=0.0.0.0 main.js", True),
        ("python -m debugpy --listen 0.0.0.0:5678 main.py", True),
        ("npm run dev -- --host", True),
        ("node_modules/.bin/next dev", True),
        ("php -S 0.0.0.0:8000", True),
        ("env FLASK_DEBUG=1 gunicorn shop", True),
        ("gunicorn shop --reload --log-level debug", False),
        ("./entrypoint.sh runserver", False),
        ("sh -c 'flask db upgrade && waitress run'", False),
        ("sh -c 'if [ -n \"$DEV\" ]; then ./manage.py runserver; else gunicorn shop; fi'", False),
        ("node --inspect main.js", False),
        ("npm run dev:migrate", False),
        ("npm run device-server", False),
        ("tensorflow-serving serve", False),
    ],
)
@pytest.mark.parametrize("key", ["command", "entrypoint"])
def test_commands(key, command, is_refused):
    assert refused({**PUBLIC, key: command}) == [key] * is_refused


def test_a_command_continues_its_entrypoint():
    assert refused({**PUBLIC, "entrypoint": "python manage.py", "command": "runserver"}) == ["command"]


@pytest.mark.parametrize(
    ("keys", "is_public"),
    [
        ({}, False),
        ({"routes": ["/"]}, True),
        ({"tcp_ports": {2222: 22}}, True),
        ({"routes": [{"path": "/in", "passwords": True}]}, True),
        ({"routes": [{"login": True}], **LOGINS}, False),
        ({"routes": [{"login": True}, "/api"], **LOGINS}, True),
        ({"routes": [{"allow": ["192.0.2.0/24"]}]}, False),
        ({"routes": [{"allow": ["0.0.0.0/0"]}]}, True),
        ({"routes": [{"allow": ["192.0.2.7"]}, {"path": "/a", "hidden": True}, {"path": "/b", "redirect": "/"}]}, False),
    ],
)
def test_only_what_visitors_reach_is_refused(keys, is_public):
    assert refused({**PRIVATE, **UNSAFE, **keys}) == ["secrets.SECRET_KEY", "env.FLASK_DEBUG"] * is_public


def test_the_advised_line_accepts_what_is_there_and_nothing_else():
    entry = {**PUBLIC, **UNSAFE, "command": "flask run", "accept_unsafe": ["command"]}
    (line,) = {re.search("`(accept_unsafe: .*?)`", problem.fix)[1] for problem in problems(entry)}
    assert line == "accept_unsafe: [command, SECRET_KEY, FLASK_DEBUG]"
    entry.update(yaml.safe_load(line))
    assert refused(entry) == []
    assert refused({**entry, "env": {"ADMIN_PASSWORD": "changeme"}}) == ["env.ADMIN_PASSWORD"]


def validated(system, **more):
    variables = {**system.hostvars.raw_get("node1"), "hostvars": system.hostvars, **more}
    return Validation(variables, Templar(system.loader, variables), system.loader).of_inventory(online=False)


def test_validation_refuses_a_deployment_without_showing_the_value_and_lets_a_recovery_pass(tmp_path):
    apps = {"shop": {**PUBLIC, **UNSAFE, "secrets": {"SECRET_KEY": "{{ vault_shop__SECRET_KEY }}"}}}
    system = prod(tmp_path, platform_apps=apps, vault_shop__SECRET_KEY="django-insecure-walrus")
    result = validated(system)
    assert [(each["code"], each["variable"]) for each in result["findings"] if each["level"] == "error"] == [
        ("APP_PUBLIC_PLACEHOLDER", "platform_apps.shop.secrets.SECRET_KEY"),
        ("APP_PUBLIC_DEBUG", "platform_apps.shop.env.FLASK_DEBUG"),
    ]
    assert "walrus" not in str(result)
    assert validated(system, __validate_as_deployed=True)["error_count"] == 0


@pytest.mark.parametrize("playbook", ["disaster_recovery", "rebuild", "maintenance"])
def test_the_playbooks_that_bring_back_what_ran_say_so(playbook):
    plays = yaml.safe_load((REPOSITORY / f"playbooks/{playbook}.yml").read_text())
    validating = [
        play
        for play in plays
        if play.get("import_playbook") == "validate.yml" or play.get("vars", {}).get("rollout_sequence") in ("recovery", "end of recovery", "rebuild")
    ]
    assert validating and all(play["vars"]["__validate_as_deployed"] for play in validating)


RUNSERVER = {"Cmd": ["python", "manage.py", "runserver", "0.0.0.0:8000"]}
IMAGES = {
    "its command": (RUNSERVER, PUBLIC, ["command"]),
    "its command in a shell": ({"Cmd": ["/bin/sh", "-c", "npm run dev"]}, PUBLIC, ["command"]),
    "its entrypoint": ({"Entrypoint": ["flask"]}, {**PUBLIC, "command": "run"}, ["command"]),
    "its variable": ({"Env": ["PATH=/bin", "FLASK_DEBUG=1"]}, PUBLIC, ["env.FLASK_DEBUG"]),
    "a command in its place": (RUNSERVER, {**PUBLIC, "command": "gunicorn shop"}, []),
    "an entrypoint in its place": (RUNSERVER, {**PUBLIC, "entrypoint": "gunicorn shop"}, []),
    "a variable in its place": ({"Env": ["FLASK_DEBUG=1"]}, {**PUBLIC, "env": {"FLASK_DEBUG": "0"}}, []),
    "a secret in its place": ({"Env": ["FLASK_DEBUG=1"]}, {**PUBLIC, "secrets": {"FLASK_DEBUG": "0"}}, []),
    "accepted": (RUNSERVER, {**PUBLIC, "accept_unsafe": ["command"]}, []),
    "private": (RUNSERVER, PRIVATE, []),
    "named by the entry's own check": ({}, {**PUBLIC, "command": "flask run"}, []),
    "for production": ({"Cmd": ["gunicorn", "shop"], "Env": ["NODE_ENV=production", "TOKEN=changeme"]}, PUBLIC, []),
}


@pytest.mark.parametrize(("config", "entry", "keys"), IMAGES.values(), ids=IMAGES)
def test_what_the_image_starts_counts_too(config, entry, keys):
    described = image.config_of(image.image_of("shop:1"), f"sha256:{'0' * 64}", [], {"config": config})
    found = list(unsafe.of_image(spec.parse("shop", entry)[0], described))
    assert [problem.key for problem in found] == keys
    assert all("comes from the image" in problem.problem and "accept_unsafe: [" in problem.fix for problem in found)
