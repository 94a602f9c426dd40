# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises keys and passwords that still have the value of a template or a tutorial. Pure."""

from __future__ import annotations

import re
import typing as t

KEY_NAME = re.compile(r"(?i)(SECRET|KEY(_BASE)?|PASS(WORD|WD|PHRASE)?|PWD?|TOKEN|SALT|PEPPER|_PAT)$")
FOR_A_SERVER = re.compile(
    r"(?i)(?<![A-Z])(DB|DATA|PG(?!ADMIN)|S3|AWS)|DB(?![A-Z])|SQL|POSTGRES|MARIA|MONGO|REDIS|NEO4J|RABBIT|AMQP|BROKER"
    r"|MINIO|ELASTIC|SMTP|MAIL(ER|_HOST)?_PASS"
)
# A word of a variable's name, and the images that are such a server themselves.
SERVER_IMAGES = {
    "POSTGRES": "postgres|postgis|pgvector|timescale",
    "MYSQL|MARIADB": "mysql|mariadb",
    **{word.upper(): word for word in ("mongo", "redis", "neo4j", "rabbitmq", "minio", "elastic", "couchdb")},
}
SECRET = r"(secret|key|pass|token|salt)"
# It is searched in the words of a value, in small letters and with spaces between them.
PHRASE = re.compile(
    r"\b((please)?(change|replace) ?(me|this|it|with)(please|now)?|to ?be ?(modified|changed|replaced)|placeholder)\b"
    rf"|\byour\b.*\b({SECRET}|here\b)|\byour{SECRET}|{SECRET}\w* (goes )?here\b"
    rf"|^insecure$|\binsecure\b.*\b({SECRET}|dev)|\b({SECRET}|dev).*\binsecure\b"
)
LONGEST = 256


def is_placeholder(value: str) -> bool:
    """Tells whether a value asks to be replaced. One with a random part does not, whatever letters it has."""
    if value.startswith("django-insecure"):
        return True
    parts = re.findall(r"[A-Za-z0-9]+", value)
    if len(value) > LONGEST or not all(re.fullmatch(r"\d*[A-Za-z]*|[A-Za-z]+\d+", part) for part in parts):
        return False
    words = re.findall(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])", value)
    # Random letters change their case so often that they fall into short pieces.
    if sum(len(word) < 3 for word in words) > max(2, len(words) // 2):
        return False
    return bool(PHRASE.search(" ".join(words).lower()))


def is_for_another_server(name: str, app: t.Mapping[str, t.Any]) -> bool:
    """Tells whether a variable is the application's login to a database or a service, and so no key to the site."""
    program = str(app["image"] or "").partition("@")[0].rpartition("/")[2].partition(":")[0]
    for word, images in SERVER_IMAGES.items():
        if re.match(word, name.upper()) and re.fullmatch(f"({images})(ql|db|search)?", program):
            return False
    first = re.split(r"[_.-]", name.lower())[0]
    return bool(FOR_A_SERVER.search(name)) or (len(first) > 2 and any(used.startswith(first) for used in app["uses"]))


def placeholders(app: t.Mapping[str, t.Any]) -> t.Iterator[str]:
    """Yields the keys of an application, such as `secrets.SECRET_KEY`, that have a placeholder."""
    for key in ("env", "secrets", "secret_files"):
        for name, value in app[key].items():
            is_key = KEY_NAME.search(name.removesuffix(".txt")) and not re.search(r"(?i)PUBLI(C|SHABLE)_KEY", name)
            if is_key and is_placeholder(value) and not is_for_another_server(name, app):
                yield f"{key}.{name}"
