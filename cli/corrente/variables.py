# SPDX-License-Identifier: GPL-3.0-or-later
"""Which of an application's variables look secret, and how a value is written so that it arrives unchanged. Pure."""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import references

SECRET_NAME = re.compile(
    r"SECRET|PASSW|PASSPHRASE|PASSCODE|TOKEN|CREDENTIAL|PRIVATE|WEBHOOK|MNEMONIC"
    r"|SENHA|SEGREDO|CREDENCIA|CONTRASE|KENNWORT|MOT_DE_PASSE|(?<![A-Z])(CHAVE|CLAVE)(?![A-Z])|(TOTP|PW)$"
    r"|(KEYS?|(?<!BY)(?<!COM)PASS|PWD|SALT|PEPPER|DSN|AUTH|_PW|_PSK)(?![A-Z])"
    r"|(COOKIE|JWT|HMAC|LICEN[CS]E|_PIN|_SEED|_SK|_PAT|(ACCESS|INVITE|ADMIN)_CODE)$",
    re.I,
)
SETTING_NAME = re.compile(
    r"_(FILE|PATH|DIR|ENABLED|SECONDS|MINUTES|HOURS|DAYS|TTL|LENGTH|ALGORITHM|PORT|PROVIDER|METHOD|TYPE|MODE)$", re.I
)
# With a number or a duration as their value, these are settings of a secret.
AMOUNT_NAME = re.compile(r"EXPIR|LIFETIME|TIMEOUT|VALIDITY|(^|_)(MAX|MIN|LIMIT|ROUNDS|SIZE|TOKENS)(_|$)", re.I)
AMOUNT = re.compile(r"\d{1,10} ?[a-z]{0,7}")
ADDRESS_NAME = re.compile(r"_(UR[LI]|HOST|DOMAIN|ORIGINS?|ENDPOINT|ISSUER)$", re.I)
ADDRESS = re.compile(r"(https?://)?[\w.-]+(:\d+)?(?P<path>/[\w./-]*)?")
# Whoever knows the path of such an address can use it.
SECRET_PATH_NAME = re.compile(r"SECRET|PRIVATE|WEBHOOK|DSN", re.I)
SECRET_VALUE = re.compile(
    # A login in a URL, or in an address of Go's MySQL driver. Each word is searched once, however long it is.
    r"(?<!\S)(?:(?>\S*?://)\S+@|[^\s:]*+:\S+@tcp\()"
    r"|PRIVATE KEY|(pass(word)?|pwd|secret|token|key|sig)\"?\s*[=:]\s*[^\s$]|\bBearer \S",
    re.I,
)
TOKEN = re.compile(r"[A-Za-z0-9+]{20,}|[0-9a-f]{8}-[0-9a-f-]{27}")

SWITCH = re.compile(r"|true|false|yes|no|on|off|none|null|[01]", re.I)
SITE = r"(https?://)?[\w*.-]+(:\d+)?/?"
# A name that ends in one of these words is harmless, if its value has the form beside them.
HARMLESS = {
    "PORT PORTA PUERTO TIMEOUT TTL INTERVAL DELAY MS SECONDS SECS MINUTES HOURS DAYS SIZE LENGTH LIMIT MAX MIN COUNT "
    "WORKERS THREADS CONCURRENCY CONNECTIONS POOL RETRIES ROUNDS RATE LIFETIME EXPIRY UID GID": AMOUNT.pattern,
    "ENV ENVIRONMENT AMBIENTE STAGE PROFILE PROFILES ACTIVE LEVEL MODE LANG LANGUAGE LOCALE TZ TIMEZONE ZONE REGION "
    "CURRENCY DRIVER ENGINE BACKEND CONNECTION MAILER DISK STORE CHANNEL ADAPTER PROVIDER PROTOCOL SCHEME FORMAT "
    "ENCODING CHARSET ALGORITHM MODULE TITLE LABEL": r"[a-z][a-z_/ ,.-]{0,63}(-?\d{1,3}[a-z]?)?",
    "UMASK": r"[0-7]{3,4}",
    "COLOR COLOUR": r"#[0-9a-f]{3,8}",
    "VERSION": r"v?\d[\w.+-]{0,15}",
    "HOST HOSTS HOSTNAME SERVER DOMAIN DOMAINS DOMINIO URL URI ORIGIN ORIGINS ENDPOINT": rf"{SITE}([, ]+{SITE})*+",
    "DIR DIRECTORY FOLDER ROOT FILE HOME": r"\.?(/[\w.-]+)++/?",
    "APP_NAME PROJECT_NAME SITE_NAME DB_NAME DATABASE BUCKET": r"[\w -]{1,40}",
}
HARMLESS_FORMS = [
    (re.compile(rf"(^|[_.-])({'|'.join(words.split())})$", re.I), re.compile(form, re.I))
    for words, form in HARMLESS.items()
]


class Secret(str):
    """A text that belongs into the file of secrets."""


def is_setting(name: str, value: str) -> bool:
    """Whether a variable only has a secret's word in its name, as NEXTAUTH_URL and TOKEN_EXPIRY do."""
    if SETTING_NAME.search(name) or (AMOUNT_NAME.search(name) and AMOUNT.fullmatch(value)):
        return True
    address = ADDRESS.fullmatch(value) if ADDRESS_NAME.search(name) else None
    return address is not None and (address["path"] in (None, "/") or not SECRET_PATH_NAME.search(name))


def looks_secret(name: str, value: str) -> bool:
    if value.lower() in ("", "true", "false", "null", "none", "localhost", "127.0.0.1"):
        return False
    if re.fullmatch(r"/run/secrets/[\w.-]+", value):
        return False
    if SECRET_VALUE.search(value) or (SECRET_NAME.search(name) and not is_setting(name, value)):
        return True
    return any(not token.isalpha() for token in TOKEN.findall(value))


def is_harmless(name: str, value: str) -> bool:
    """Tells whether both the name and the value show that a variable is no secret. What is unknown is not harmless."""
    is_known = any(names.search(name) and form.fullmatch(value) for names, form in HARMLESS_FORMS)
    return bool(is_known or SWITCH.fullmatch(value)) and not looks_secret(name, value)


def for_env(value: str) -> str:
    return references.REFERENCE.sub(r"$\g<0>", value)


def for_secrets(value: str, known: t.Container[str]) -> str:
    """``known`` are the references that the application may use. Only those are filled in."""
    return references.NAMED.sub(lambda match: f"${match[0]}" if match[2] in known else match[0], value)
