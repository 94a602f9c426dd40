# SPDX-License-Identifier: GPL-3.0-or-later
"""What the members of the lab's MongoDB replica set say, asked on the hosts themselves."""

from __future__ import annotations

import json
import typing as t

import pymongo

from harness import support

# On a member, with its own PyMongo and key file: {"members", "database", "command", "direct"} on standard input, the answer as JSON.
ASK = """
import json, sys
from pymongo import MongoClient
q = json.load(sys.stdin)
key = open("/srv/platform/mongodb/current/secrets/keyfile").readline()[2:].strip()
where = dict(directConnection=True) if q["direct"] else dict(replicaSet="platform")
client = MongoClient(q["members"], tls=True, tlsCAFile="/srv/platform/mongodb/live/tls/ca.crt", username="__system", password=key, authSource="local",
                     authMechanism="SCRAM-SHA-256", serverSelectionTimeoutMS=30000, **where)
print(json.dumps(client[q["database"]].command(q["command"]), default=str))
"""


def first() -> str:
    return support.group("mongodb")[0]


def ask(host: str, command: dict[str, t.Any], members: list[str] | None = None, database: str = "admin") -> dict[str, t.Any]:
    """A command to the member of a host, or to the primary of ``members``, from that host."""
    targets = [f"{support.address(name)}:27017" for name in members or [host]]
    question = json.dumps({"members": targets, "direct": members is None, "database": database, "command": command})
    out = support.ssh(host, f"echo '{question}' | python3 -c '{ASK}'")
    return dict(json.loads(out))


def client(member: str = "") -> pymongo.MongoClient[t.Any]:
    """The set, or one member, from this machine, as its administrator."""
    login: dict[str, t.Any] = {"username": "admin", "password": support.secrets()["mongodb_admin_password"], "tls": True, "tlsCAFile": support.ca_file()}
    return pymongo.MongoClient(f"{support.address(member or first())}:27017", replicaSet="platform", directConnection=bool(member), w="majority", **login)


def states(host: str = "") -> dict[str, str]:
    """State of each member as one of them sees it, by host."""
    names = {support.address(name): name for name in support.hosts()}
    status = ask(host or first(), {"replSetGetStatus": 1})
    return {names[item["name"].rpartition(":")[0]]: item["stateStr"] for item in status["members"]}


def healthy(members: list[str], host: str = "") -> bool:
    found = states(host or members[0])
    return sorted(found) == sorted(members) and sorted(found.values()) == ["PRIMARY"] + ["SECONDARY"] * (len(members) - 1)


def primary(host: str = "") -> str:
    found = [name for name, state in states(host).items() if state == "PRIMARY"]
    assert found, f"{host or first()} knows no primary"
    return found[0]


def elect(host: str) -> None:
    """Make the member of a host the primary, by a planned hand-over."""

    def leads() -> bool:
        if primary() != host:
            ask(host, {"replSetStepUp": 1})
        return primary() == host and healthy(support.group("mongodb"))

    support.wait_for(f"{host} as the primary", leads, 120, 1)
