# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what a database server has that the platform's lacks. Only settings that are known to be harmless pass."""

from __future__ import annotations

import re

from corrente.compose import apoc, builds, environment, stores
from corrente.compose.model import Service, Stack

# Owners of images that have only the server, or an extension of EXTENSIONS.
MAKERS = ("", "library", "bitnami", "bitnamilegacy", "pgvector", "ankane", "postgis", "valkey", "mongodb", "minio")
# The platform has its own logins, addresses, storage, memory and logs.
PLAIN_VARIABLE = re.compile(
    r"PGDATA|PGTZ|NEO4J_AUTH|.*(_FILE|_AUTH_METHOD|_ACCEPT_LICENSE_AGREEMENT|_BROWSER|_REPLICATION_MODE|_VERSION)"
    r"|NEO4J_\w+_(memory_\w+|(listen|advertised)_+address)"
)
PLAIN_OPTIONS = {
    *("requirepass", "appendonly", "appendfsync", "save", "dir", "loglevel", "bind", "protected-mode", "port"),
    *(
        "auth",
        "noauth",
        "bind_ip",
        "bind_ip_all",
        "quiet",
        "dbpath",
        "logpath",
        "replSet",
        "address",
        "console-address",
    ),
}
SETTINGS = re.compile(r"/etc/(?!localtime|timezone)|/(conf|config|plugins|import)(/|$)|\.(conf|acl)$")


def own_variables(service: Service) -> list[str]:
    """An env file that it shares has those of its clients too."""
    prefixes, found = stores.KINDS[stores.kind_of(service)].prefixes, []
    for name, value in service.environment.items():
        is_own = re.match(f"({prefixes})(LABS)?_", name) and not stores.BUCKET_VARIABLE.match(name)
        is_for_clients = environment.role_of(name)[1] or re.search("_(SECURE|SSL|USE_SSL|TTL|PREFIX)$", name)
        if value and is_own and not is_for_clients and not PLAIN_VARIABLE.fullmatch(name):
            found.append(name)
    return [name for name in found if name not in apoc.variables_of(service)]


def addition(service: Service, stack: Stack) -> str:
    """Empty if the platform's server can take its place."""
    owner = service.base.partition("@")[0].rpartition("/")[0].rpartition("/")[2]
    if owner not in MAKERS and "." not in owner:
        return "it is a vendor's image, which may have more extensions or roles"
    if builds.arguments(service, "RUN", "COPY", "ADD"):
        return "its Dockerfile adds to the image"
    if "docker-entrypoint-initdb.d" in str([service.mounts, service.rest.get("configs")]):
        return "it has initialisation scripts"
    if names := own_variables(service):
        return f"it sets {', '.join(names)}"
    options = re.findall(r"(?<!\S)(?:--|-c +(?=\w+=))([\w.-]+)", builds.program_of(service))
    if options := [option for option in options if option not in PLAIN_OPTIONS]:
        return f"its command sets {', '.join(options)}"
    for mount in service.mounts:
        source = stack.directory / mount.source
        if mount.kind == "bind" and SETTINGS.search(mount.path) and (source.is_file() or any(source.glob("*"))):
            return f"it has its own files at {mount.path}"
    return "it has its own configs" if service.rest.get("configs") else ""
