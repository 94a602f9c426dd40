# SPDX-License-Identifier: GPL-3.0-or-later
"""Large Compose files, .env files and entries, and some that are beyond a limit."""

from __future__ import annotations

import typing as t

Files = dict[str, str]
MIB = 2**20
SERVICE = "services:\n  web:\n    image: shop:1\n    expose: [8000]\n"


def variables(count: int, form: str = "{name}={value}\n") -> str:
    """Every fourth one is a secret."""
    lines = []
    for number in range(count):
        name = f"PARTNER_{number}_TOKEN" if number % 4 == 0 else f"SETTING_{number}"
        lines.append(form.format(name=name, value=f"value-of-{number}-x"))
    return "".join(lines)


def services(count: int) -> Files:
    """They share a block by an anchor, a build, a database and a volume. Each calls one before it."""
    text = "x-common: &common\n  restart: always\n  build: .\n  env_file: .env\n  volumes: [media:/media]\n"
    text += "volumes: {media: {}}\nservices:\n  db:\n    image: postgres:17\n"
    for number in range(count):
        text += f"  part{number}:\n    <<: *common\n    expose: [8000]\n    depends_on: [db]\n    environment:\n"
        text += f"      DATABASE_URL: postgres://db/shop\n      OWN_TOKEN: token-{number}-${{SETTING_1}}\n"
        text += f"      OTHER_URL: http://part{number // 2}:8000\n"
    return {"compose.yaml": text, ".env": variables(8), "Dockerfile": "FROM scratch\n", "app.py": "print(1)\n" * 500}


def one_service(count: int) -> Files:
    lines = variables(count, "      {name}: ${{{name}}}\n")
    return {"compose.yaml": f"{SERVICE}    environment:\n{lines}", ".env": variables(count)}


def entries(count: int) -> str:
    text = "platform_apps:\n  shop: {image: 'shop:1', hosts: app}\n"
    for number in range(count - 1):
        text += f"  other{number}:\n    image: other:1\n    hosts: app\n    env:\n"
        text += variables(10, "      {name}: {value}\n")
    return text


def aliases(first: str = "[x, x]", form: str = "[{0}, {0}, {0}, {0}, {0}, {0}, {0}, {0}, {0}]") -> str:
    """Each line has nine times the line before it."""
    lines = [f"x-{number}: &a{number} {form.format(f'*a{number - 1}')}\n" for number in range(1, 12)]
    return f"x-0: &a0 {first}\n" + "".join(lines)


def extending(count: int, base: t.Callable[[int], int], keys: str = "") -> str:
    lines = [f"  s{number}: {{extends: s{base(number)}}}\n" for number in range(1, count)]
    return f"services:\n  s0:\n    image: shop:1\n{keys}" + "".join(lines)


# Each has a text, and a part of its refusal.
BEYOND_IN_YAML: dict[str, tuple[t.Callable[[], str], str]] = {
    "size": (lambda: "# padding\n" * (MIB // 2), "is larger than 4 MiB"),
    "values": (lambda: "x-list: [" + "a," * MIB + "]\n", "more than 200,000 keys and values"),
    "brackets": (lambda: "x-deep: " + "[" * 100_000 + "]" * 100_000 + "\n", "more than 64 levels deep in line"),
    "aliases": (aliases, "more than 200,000 keys and values"),
    "merge keys": (lambda: aliases("{a: b}", "{{<<: [{0}, {0}, {0}, {0}, {0}]}}"), "more than 200,000 keys and values"),
    "aliases of a long text": (lambda: aliases("a" * 100_000), "more than 4 MiB of text"),
    "alias in its own anchor": (lambda: "x-loop: &loop [*loop]\n", "more than 64 levels deep"),
}
BEYOND_IN_COMPOSE: dict[str, tuple[t.Callable[[], Files], str]] = {
    "services": (lambda: {"compose.yaml": extending(501, lambda _number: 0)}, "has 501 services"),
    "chain of extends": (
        lambda: {"compose.yaml": extending(400, lambda number: number - 1)},
        "more than 64 levels of `extends`",
    ),
    "large base of extends": (
        lambda: {"compose.yaml": extending(400, lambda _number: 0, f"    labels: [{'a,' * 5000}]\n")},
        "too large, with what `extends` and `env_file` give",
    ),
    "env file in each service": (
        lambda: {"compose.yaml": extending(400, lambda _number: 0, "    env_file: a\n"), "a": variables(5000)},
        "too large, with what `extends` and `env_file` give",
    ),
    "variables that double": (
        lambda: {"compose.yaml": SERVICE, ".env": "A=ab\n" + "A=$A$A\n" * 60},
        "Too much is filled in by A in .env",
    ),
    "references": (
        lambda: {"compose.yaml": f"{SERVICE}    command: {'$A' * MIB}\n"},
        "Too much is filled in by services.web.command",
    ),
    "defaults in defaults": (
        lambda: {"compose.yaml": f"{SERVICE}    command: {'${A:-' * 5000}{'}' * 5000}\n"},
        "more than 16 levels of",
    ),
}
BEYOND_IN_ENV: dict[str, tuple[t.Callable[[], str], str]] = {
    "size": (lambda: "A=" + "a" * 5 * MIB, "is larger than 4 MiB"),
    "variables": (lambda: variables(100_000), "more than 10,000 variables"),
    "open quote": (lambda: 'A="' + "a\\n" * MIB, "Line 1 of"),
}
