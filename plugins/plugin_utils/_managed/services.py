# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options and the ${service.value} values of each kind of service outside the platform. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import re
import ssl
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._managed import urls

Options = t.Mapping[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Connection:
    """Its values by name. ``tls_fix`` says how to get verified TLS, and is empty if the connection has it."""

    plain: dict[str, str]
    secret: dict[str, str] = dataclasses.field(repr=False)
    tls_fix: str


class Protocol(t.NamedTuple):
    """``connection`` takes the options and the path of the CA's file, if there is one. Both raise Problem."""

    options: v.Reader
    connection: t.Callable[[Options, str], Connection]


def filled(value: t.Any) -> str:
    if not (text := v.argument(value)):
        raise Problem("", None, "is empty", "a text")
    return text


def certificates(value: t.Any) -> str:
    pattern = r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----"
    text = "\n".join(re.findall(pattern, v.text(value), re.ASCII)) + "\n"
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=text)
    except ssl.SSLError:
        raise Problem("", None, "has no valid certificate", "the content of a PEM file, not its path") from None
    return text


def database_options(url: v.Reader) -> v.Reader:
    part = (filled, "")
    return v.record(url=(url, v.REQUIRED), username=part, password=part, database=part, ca=(certificates, ""))


def completed(options: Options, *required: str) -> urls.Url:
    """The URL with the parts that are given beside it."""
    parts = {name: options[name] for name in ("username", "password", "database") if options[name]}
    url: urls.Url = dataclasses.replace(options["url"], **parts)
    for name in (*required, "password") if url.username else required:
        if not getattr(url, name):
            raise Problem(f".{name}", None, "is missing", f"a {name} in the URL, or this option")
    return url


def postgresql(options: Options, ca_file: str) -> Connection:
    url = completed(options, "username", "database")
    # SQLAlchemy refuses postgres://.
    url.scheme = "postgresql"
    # Without a CA's file, verify-full fails in libpq and JDBC.
    url.add_default("sslmode", "verify-full" if ca_file else "require")
    url.add_default("sslrootcert", ca_file)
    mode = url.parameter("sslmode")
    login = f"user={urls.quoted(url.username)}&password={urls.quoted(url.password)}"
    jdbc_url = f"jdbc:{url.origin()}/{urls.quoted(url.database)}?{login}&{url.query}"
    return Connection(
        {"host": url.host, "port": url.port or "5432", "database": url.database, "username": url.username},
        {"url": url.whole(), "jdbc_url": jdbc_url, "password": url.password},
        "" if mode.startswith("verify-") else "Give the provider's CA as the option ca, and use sslmode=verify-full.",
    )


def mongodb(options: Options, ca_file: str) -> Connection:
    url = completed(options, "database", *(["username"] if options["password"] else []))
    # Drivers look for the user in the URL's database. With mongodb+srv, DNS names the right one.
    if url.username and url.scheme == "mongodb" and url.database != options["url"].database:
        url.add_default("authSource", options["url"].database or "admin")
    tls = url.parameter("tls") or url.parameter("ssl")
    if not tls:
        url.add_default("tls", "true")
    if tls != "false":
        url.add_default("tlsCAFile", ca_file)
    lax = [url.parameter(name) for name in ("tlsInsecure", "tlsAllowInvalidCertificates", "tlsAllowInvalidHostnames")]
    return Connection(
        {"database": url.database, "username": url.username},
        {"url": url.whole(), "password": url.password},
        "Remove the parameter that turns TLS or its checks off." if tls == "false" or "true" in lax else "",
    )


def redis(options: Options, _ca_file: str) -> Connection:
    url = completed(options)
    url.database = v.part(".database", v.matching(r"[0-9]+", "the number of a database"), url.database or "0")
    username, port = url.username or "default", url.port or "6379"
    return Connection(
        {"host": url.host, "port": port, "cache_port": port, "database": url.database, "username": username},
        {"url": url.whole(), "cache_url": url.whole(), "password": url.password},
        "" if url.scheme == "rediss" else "Use rediss://.",
    )


def neo4j(options: Options, _ca_file: str) -> Connection:
    url = completed(options, "password")
    # Drivers refuse a login in the URL.
    address = f"{url.origin()}?{url.query}".removesuffix("?")
    return Connection(
        {"url": address, "database": url.database or "neo4j", "username": url.username or "neo4j"},
        {"password": url.password},
        "" if url.scheme.endswith("+s") else "Use neo4j+s:// or bolt+s://.",
    )


def endpoint(value: t.Any) -> urls.Url:
    url: urls.Url = urls.reader("https", "http")(value)
    if url.username or url.password or url.database or url.query:
        raise Problem("", None, "is more than an endpoint", "a URL without keys or a bucket, such as https://s3.example.org")
    return url


def s3(options: Options, _ca_file: str) -> Connection:
    url, public = options["url"], options["public_url"] or options["url"]
    addresses = {"url": url.origin(), "endpoint": url.servers}
    return Connection(
        {**addresses, "public_url": public.origin(), "public_endpoint": public.servers, "region": options["region"]},
        {"access_key": options["access_key"], "secret_key": options["secret_key"]},
        "" if url.scheme == "https" else "Use https://.",
    )


S3_OPTIONS = v.record(
    url=(endpoint, v.REQUIRED),
    access_key=(filled, v.REQUIRED),
    secret_key=(filled, v.REQUIRED),
    region=(v.matching(r"[\w-]+", "a region, such as eu-central-1"), "us-east-1"),
    public_url=(endpoint, None),
    ca=(certificates, ""),
)
BOLT_SCHEMES = ("neo4j+s", "neo4j+ssc", "neo4j", "bolt+s", "bolt+ssc", "bolt")
PROTOCOLS = {
    "postgresql": Protocol(database_options(urls.reader("postgresql", "postgres")), postgresql),
    "mongodb": Protocol(database_options(urls.reader("mongodb", "mongodb+srv", several_hosts=True)), mongodb),
    "redis": Protocol(database_options(urls.reader("rediss", "redis")), redis),
    "neo4j": Protocol(database_options(urls.reader(*BOLT_SCHEMES)), neo4j),
    "s3": Protocol(S3_OPTIONS, s3),
}
