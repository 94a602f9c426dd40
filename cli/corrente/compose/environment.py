# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a service's variables, and rewrites those that name a server which the platform replaces. Pure."""

from __future__ import annotations

import functools
import re

from corrente import variables
from corrente.compose import build_variables, builds, links, local_addresses, network, recipes, routes, stores
from corrente.compose.model import Service, Stack, Target
from corrente.yaml_tree import Template

ADDRESS = re.compile(
    r"(?:(?P<scheme>[\w+:-]+)://(?P<login>(?:(?!://)\S)*@)?)?(?P<host>[\w.-]+)(?::(?P<port>\d+))?"
    r"(?P<path>/[^?\s,;]*)?(?P<query>\?\S*)?"
)
# What the end of a variable's name says about its value.
ROLE = re.compile(
    r"(?P<prefix>.*?)[_.]*(?:ROOT_)?(?:(?P<host>HOST(?:NAME)?|SERVER|ADDR(?:ESS)?|ENDPOINT(?:_URL)?|UR[LI])|(?P<port>PORT)"
    r"|(?P<password>PASS(?:WORD|WD)?|PWD|SECRET(?:_ACCESS)?_KEY)|(?P<username>USER(?:_?NAME)?|ACCESS_KEY(?:_ID)?)"
    r"|(?P<database>DB|DATABASE|(?<=_)DBNAME|NAME)|(?P<region>REGION))"
)
DATABASE_NAME = re.compile(r"(?P<server>\w*?)_?(DB|DATABASE)(_?NAME)?")
REDIS_NUMBER = re.compile(r"(?i)(REDIS|VALKEY|CELERY|CACHE|BROKER|QUEUE).*(DB|DATABASE)(_?(INDEX|NUM\w*))?$|REDIS_DB_")
FURTHER_DATABASE = re.compile(
    r"(?i)(DB|DATABASE|POSTGRES|MONGO)\w*(?<!USER)(?<!USER_)(?<!HOST)NAMES?$|(DB|DATABASE)S?$"
)
# Options of a URL for which the platform has its own values, or which only tune the client.
PLAIN_OPTION = re.compile(
    r"(?i)(ssl\w*|tls\w*|authSource|replicaSet|directConnection|retryWrites|w|\w*timeout\w*|\w*pool\w*)=.*"
    r"|connection_limit=\d+|schema=public|charset=utf8|serverVersion=.*"
)


@functools.cache
def role_of(name: str) -> tuple[str, str]:
    """DB_PASSWORD gives DB and password."""
    match = ROLE.fullmatch(name.upper())
    return (match["prefix"], str(match.lastgroup)) if match else (name, "")


def new_address(address: re.Match[str], other: Service) -> str:
    """Empty if the platform has nothing in its place."""
    scheme, tail = address["scheme"], variables.for_env((address["path"] or "") + (address["query"] or ""))
    host, port, url = (stores.reference(other, value) for value in ("host", "port", "url"))
    if not scheme and address["port"]:
        found = f"{host}:{port}" if host else stores.reference(other, "endpoint")
        return found and found + tail
    if not scheme:
        return "" if tail else host
    if other.kind == "s3":
        is_public = address["host"].lower() not in other.host_names
        return "" if address["login"] else ("${s3.public_url}" if is_public else url) + tail
    if other.kind != "postgresql" or scheme in ("postgres", "postgresql"):
        return url
    if scheme.startswith("jdbc:"):
        return "${postgresql.jdbc_url}"
    user, password, database = (stores.reference(other, value) for value in (*stores.LOGIN, "database"))
    return f"{scheme}://{user}:{password}@{host}:{port}/{database}"


def store_at(address: re.Match[str], stack: Stack) -> Service | None:
    """Browsers reach S3 at its published port."""
    if address["port"] and routes.LOCAL_URL.fullmatch(address[0]):
        other = stack.published_at(int(address["port"]))
        return other if other and other.kind == "s3" else None
    other = stack.named(address["host"])
    return other if other and other.kind else None


def rewrite_addresses(service: Service, stack: Stack) -> tuple[dict[str, str], dict[str, Service]]:
    """The new values by name, and the services by the prefix of the variable that has named them."""
    rewritten, prefixes = {}, {}
    for name, value in service.environment.items():
        address, (prefix, role) = ADDRESS.fullmatch(value), role_of(name)
        other = store_at(address, stack) if address else None
        if not address or not other or not (address["scheme"] or address["port"] or role == "host"):
            continue
        new = new_address(address, other)
        database = (address["path"] or "").strip("/")
        if not new or not stores.use(service, other, database):
            other.hinder(f"the platform has no value for {name} of {service.name}")
            continue
        rewritten[name] = new
        other.logins.update(filter(None, [(address["login"] or "").partition(":")[0].rstrip("@")]))
        if "public_url" in new:
            service.entry["uses"]["s3"]["public_host"] = Template(f"s3.{routes.DOMAIN}")
            service.note(f"{name} is for browsers, and is ${{s3.public_url}} now. Add uses.s3.public_host to DNS.")
        # HOST, PORT and SECRET_KEY are the application's own.
        if prefix:
            prefixes[prefix] = other
        if other.kind == "s3" or not address["scheme"]:
            if stack.is_secret("", database + (address["query"] or "")):
                rewritten[name] = variables.Secret(new)
        elif not all(map(PLAIN_OPTION.fullmatch, filter(None, (address["query"] or "?")[1:].split("&")))):
            other.hinder(f"{name} of {service.name} needs its options after ?")
        elif address["query"]:
            service.remark(f"The options after ? in {name} are left out.")
        if other.kind == "redis" and address["scheme"]:
            other.numbers.add(database or "0")
    return rewritten, prefixes


def owner_of(name: str, value: str, service: Service, prefixes: dict[str, Service], hosted: set[str]) -> Service | None:
    """The service whose port, login or database a variable has. ``hosted`` has the prefixes that name any host."""
    prefix, role = role_of(name)
    if prefix in hosted and prefix not in prefixes:
        return None
    if prefix in prefixes:
        return prefixes[prefix]
    stores_used = [other for other in service.used.values() if other.kind]
    found = [other for other in stores_used if re.fullmatch(stores.KINDS[other.kind].prefixes, prefix)]
    if not found and (asked := DATABASE_NAME.fullmatch(name.upper())):
        for other in stores_used:
            if other.kind in stores.NAMES and re.fullmatch(f"({stores.KINDS[other.kind].prefixes})?", asked["server"]):
                found.append(other)
    if not found and re.search("DB|DATA|SQL|AWS|S3|STORAGE", prefix):
        for other in stores_used:
            if any(role_of(own)[1] == role and text == value for own, text in other.environment.items()):
                found.append(other)
    return found[0] if len(found) == 1 else None


def is_own(name: str, value: str, other: Service) -> bool:
    """Beside QUEUE_URL, QUEUE_NAME is no database of Redis. Only S3 has a secret key."""
    if name.upper().endswith("SECRET_KEY"):
        return other.kind != "s3"
    return other.kind == "redis" and role_of(name)[1] == "database" and bool(value) and not value.isdecimal()


def may_be_secret(name: str, value: str, service: Service, stack: Stack) -> bool:
    """Tells whether a value from an env file or the shell has to be encrypted, although it does not look secret.

    A preview gets random secrets, so the address, user and database of another service stay plain.
    """
    if name not in stack.secret_values.private.get(service.name, ()) or variables.is_harmless(name, value):
        return False
    if build_variables.FOR_THE_BUILD.fullmatch(name) or name.startswith("PUBLIC_") or value.startswith("/run/secrets/"):
        return False
    if (address := ADDRESS.fullmatch(value)) and stack.named(address["host"]):
        return False
    role = role_of(name)[1]
    servers = [other for other in stack.services if recipes.recipe_of(other)]
    logins = [text for other in servers for own, text in other.environment.items() if role_of(own)[1] == role]
    return not (role in ("username", "database") and value in logins)


def put_variable(name: str, value: str, service: Service, stack: Stack) -> None:
    is_private = may_be_secret(name, value, service, stack)
    if (public := local_addresses.public_value(name, value, service, stack)) != value:
        service.put("env", name, public)
    elif not stack.is_secret(name, value) and not (is_private and name.isidentifier()):
        service.put("env", name, variables.for_env(value))
        if is_private:
            service.note(f"{name} is not encrypted: a secret needs a name that a shell accepts.")
    elif name.isidentifier():
        service.put("secrets", name, variables.Secret(value))
    else:
        service.note(f"{name} is left out: it looks secret, and a secret needs a name that a shell accepts.")


def environment(service: Service, stack: Stack, _target: Target) -> None:
    rewritten, prefixes = rewrite_addresses(service, stack)
    addressed = [other for name, other in service.used.items() if f"${{{name}." in " ".join(rewritten.values())]
    service.rewritten = rewritten
    # A tool or a web server that waits for a database does not have its address built in.
    is_bystander = network.is_tool(service) or builds.PROXIES.fullmatch(service.product)
    for needed in links.needed_by(service, stack):
        if needed.kind and needed not in addressed and not is_bystander:
            needed.hinder(f"no variable of {service.name} has its address, which is {stores.reference(needed, 'url')}")
    hosted = {role_of(name)[0] for name, value in service.environment.items() if value and role_of(name)[1] == "host"}
    for name, value in service.environment.items():
        role, other = role_of(name)[1], owner_of(name, value, service, prefixes, hosted)
        other = None if other and is_own(name, value, other) else other
        new = (
            stores.reference(other, role) if other and role != "host" and not value.startswith("/run/secrets/") else ""
        )
        if other and role == "password" and not name.isidentifier():
            other.hinder(f"{name} of {service.name} cannot hold a secret")
        if name not in rewritten and other and new and stores.use(service, other, value if role == "database" else ""):
            rewritten[name] = new
            other.logins.update([value] if role == "username" and value else [])
        elif name not in rewritten and other and new and role == "database":
            other.hinder(f"{name} of {service.name} names a second database")
        if name in rewritten:
            service.put("secrets" if isinstance(rewritten[name], variables.Secret) else "env", name, rewritten[name])
        else:
            put_variable(name, value, service, stack)
    check_login(service, addressed, " ".join([*rewritten.values(), *service.entry.get("secret_files", {}).values()]))
    for other in service.used.values():
        check_databases(service, other, hosted - set(prefixes))


def check_databases(service: Service, other: Service, elsewhere: set[str]) -> None:
    """An application gets one database, and cannot create or select another. ``elsewhere`` are prefixes of others."""
    left = {name: value for name, value in service.environment.items() if name not in service.rewritten}
    own = service.entry["uses"][other.kind or other.app].get("database")
    for name, value in left.items():
        is_name = re.fullmatch(r"(?i)(?!(true|false|yes|no)$)[a-z][\w,-]*", value) and role_of(name)[0] not in elsewhere
        if other.kind in stores.NAMES and is_name and value != own and FURTHER_DATABASE.search(name):
            other.hinder(f"{name} of {service.name} names a further database")
        if other.kind == "redis" and REDIS_NUMBER.search(name) and value.isdecimal():
            other.hinder(f"{name} of {service.name} selects a database by its number")
    for file, text in service.code.items() if other.kind == "postgresql" else ():
        if links.CREATES_DATABASES.search(text):
            other.hinder(f"{service.name} creates databases, in {file}")
    if other.kind == "redis" and not re.search(r"\$\{redis\.(url|database)", " ".join(service.rewritten.values())):
        other.hinder(f"{service.name} may select any database, and has no variable for ${{redis.database}}")


def check_login(service: Service, addressed: list[Service], written: str) -> None:
    """A connection now needs the platform's login, for which the application must have variables."""
    for other in addressed:
        in_url = other.kind not in ("s3", "neo4j") and re.search(rf"\{{{other.kind}\.\w*url", written)
        missing = [each for value in stores.LOGIN if (each := stores.reference(other, value)) not in written]
        # The proxy logs in for a client of Redis that has no login at all.
        if missing and not in_url and not (other.kind == "redis" and len(missing) == len(stores.LOGIN)):
            other.hinder(f"{service.name} has no variable for {' and '.join(missing)}")
