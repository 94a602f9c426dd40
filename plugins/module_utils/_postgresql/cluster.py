# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to the servers of a PostgreSQL cluster's members, each with a timeout.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import select
import socket
import ssl
import time
import traceback
import typing as t

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base import addresses, times, web
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.module import MEMBERS

try:
    import psycopg2  # type: ignore[import-untyped]
except ImportError:
    PSYCOPG_ERROR: str | None = traceback.format_exc()
else:
    PSYCOPG_ERROR = None

Json = t.Dict[str, t.Any]
TIMEOUT = 5.0
PORTS = {"patroni": 8008, "router": 8009, "etcd": 2379, "transaction_pooler": 6434, "session_pooler": 6435}
SECRET = {"type": "str", "required": True, "no_log": True}
# Documented in doc_fragments/postgresql.py.
OPTION: Json = {
    "type": "dict",
    "required": True,
    "options": {
        "members": MEMBERS,
        "ports": {"type": "dict", "default": {}},
        "login": {"type": "dict", "required": True, "options": {"username": {"type": "str", "required": True}, "password": SECRET, "control_password": SECRET}},
        "login_file": {"type": "path"},
        "tls_directory": {"type": "path", "required": True},
    },
}


class ClusterError(Exception):
    """A server did not answer, or refused. ``refused`` says that its host answers and nothing listens."""

    def __init__(self, text: object, refused: bool = False) -> None:
        super().__init__(" ".join(str(text).split()))
        self.refused = refused


class Session:
    """A connection to PostgreSQL or to a pooler's console. It is asynchronous, since nothing else has a timeout for a server that hangs."""

    def __init__(self, timeout: float, **options: t.Any) -> None:
        self.timeout = timeout
        try:
            self.connection = psycopg2.connect(async_=True, sslmode="verify-full", gssencmode="disable", application_name="platform", **options)
        except psycopg2.Error as exc:
            raise ClusterError(exc) from exc
        self.finish()
        self.cursor = self.connection.cursor()

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.connection.close()

    def has_finished(self, timeout: float) -> bool:
        """Whether the last statement ends within that time. Raises ClusterError where it has failed."""
        end = time.monotonic() + timeout
        while True:
            try:
                state = self.connection.poll()
            except psycopg2.Error as exc:
                # Only the message: the rest quotes the statement, which may set a password.
                raise ClusterError(exc.diag.message_primary or exc) from None
            if state == psycopg2.extensions.POLL_OK:
                return True
            waiting = [self.connection.fileno()]
            reading, writing = (waiting, []) if state == psycopg2.extensions.POLL_READ else ([], waiting)
            if not any(select.select(reading, writing, [], max(0.0, end - time.monotonic()))):
                return False

    def finish(self) -> None:
        if not self.has_finished(self.timeout):
            self.connection.close()
            raise ClusterError(f"no answer within {self.timeout:g} s")

    def send(self, statement: str, values: t.Sequence[t.Any] | None = None) -> None:
        try:
            self.cursor.execute(statement, values)
        except psycopg2.Error as exc:
            raise ClusterError(exc) from None

    def rows(self, statement: str, values: t.Sequence[t.Any] | None = None) -> list[Json]:
        self.send(statement, values)
        self.finish()
        names = [column[0] for column in self.cursor.description or ()]
        return [dict(zip(names, row)) for row in self.cursor.fetchall()] if names else []

    def value(self, statement: str, values: t.Sequence[t.Any] | None = None) -> t.Any:
        return next(iter(self.rows(statement, values)[0].values()))

    def verifier(self, password: str) -> str:
        """What the server stores of a password, which is then in none of its logs."""
        return str(psycopg2.extensions.encrypt_password(password, "", self.connection, "scram-sha-256"))


class Cluster:
    def __init__(self, given: Json) -> None:
        """Raises ValueError or OSError where an address or a file cannot be used."""
        self.members = {each["name"]: addresses.split(each["address"]) for each in given["members"]}
        if not self.members:
            raise ValueError("members is empty; accepted are all members of the cluster")
        self.ports = {**PORTS, **given["ports"]}
        self.logins: list[Json] = [given["login"]]
        if given["login_file"] and os.path.isfile(given["login_file"]):
            with open(given["login_file"], encoding="utf-8") as stream:
                self.logins += [login for login in [json.load(stream)] if login != given["login"]]
        self.ca_file = os.path.join(given["tls_directory"], "ca.crt")
        self.context = ssl.create_default_context(cafile=self.ca_file)
        self.context.load_cert_chain(os.path.join(given["tls_directory"], "tls.crt"), os.path.join(given["tls_directory"], "private", "tls.key"))

    def session(self, host: str, port: int, database: str, logins: t.Iterable[tuple[str, str]], timeout: float) -> Session:
        """Raises the error of the first login where none is accepted."""
        try:
            # libpq tells a refused connection in words only.
            socket.create_connection((host, port), TIMEOUT).close()
        except OSError as exc:
            raise ClusterError(exc, addresses.is_refused(exc)) from exc
        errors = []
        for user, password in logins:
            try:
                found = Session(TIMEOUT, host=host, port=port, dbname=database, user=user, password=password, sslrootcert=self.ca_file)
            except ClusterError as exc:
                errors.append(exc)
            else:
                found.timeout = timeout
                return found
        raise errors[0]

    def server(self, name: str, database: str = "postgres", timeout: float = TIMEOUT) -> Session:
        return self.session(*self.members[name], database, [(login["username"], login["password"]) for login in self.logins], timeout)

    def pooler(self, name: str, mode: str) -> Session:
        logins = [("control", login["control_password"]) for login in self.logins]
        return self.session(self.members[name][0], int(self.ports[f"{mode}_pooler"]), "pgbouncer", logins, TIMEOUT)

    def request(self, name: str, service: str, method: str, path: str, body: Json | None = None, timeout: float = TIMEOUT) -> tuple[int, t.Any]:
        """The status and the answer of a member's ``patroni``, ``router`` or ``etcd``. An answer that is no JSON comes as text."""
        host, port = self.members[name][0], int(self.ports[service])
        sent = None if body is None else json.dumps(body)
        for login in self.logins:
            password = login["control_password"]
            proofs = {"patroni": web.basic("control", password), "router": {"Authorization": f"Bearer {password}"}}
            headers = proofs.get(service) if method != "GET" else None
            try:
                with web.request(host, port, path, self.context, headers, sent, timeout, method) as answer:
                    status, text = answer.status, answer.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as exc:
                raise ClusterError(str(exc) or type(exc).__name__, addresses.is_refused(exc)) from exc
            if status != 401:
                break
        try:
            return status, json.loads(text)
        except ValueError:
            return status, text

    def leader_among(self, names: t.Iterable[str], timeout: float = TIMEOUT) -> str:
        """The first of these members whose Patroni holds the leader lock; empty if there is none."""
        for name in names:
            with contextlib.suppress(ClusterError):
                if self.request(name, "patroni", "GET", "/primary", timeout=timeout)[0] == 200:
                    return name
        return ""

    def call(self, name: str, service: str, method: str, path: str, body: Json | None = None, timeout: float = TIMEOUT) -> t.Any:
        """The answer to a request that has to succeed."""
        status, answer = self.request(name, service, method, path, body, timeout)
        if status != 200:
            raise ClusterError(f"{service} of {name} answers {method} {path} with status {status}: {answer}")
        return answer


def cluster_of(module: AnsibleModule) -> Cluster:
    """Ends the module where its option ``cluster`` cannot be used."""
    if PSYCOPG_ERROR:
        module.fail_json(msg=missing_required_lib("psycopg2"), exception=PSYCOPG_ERROR)
    try:
        return Cluster(module.params["cluster"])
    except (OSError, ValueError) as exc:
        module.fail_json(msg=f"cluster cannot be used with the files in {module.params['cluster']['tls_directory']}: {exc}")


def wait_until(question: t.Callable[[], t.Any], timeout: float, interval: float = 0.5) -> t.Any:
    """Polls until an answer is true, and returns the last one. A server that does not answer says no."""

    def answer() -> t.Any:
        with contextlib.suppress(ClusterError):
            return question()

    return times.wait_until(answer, timeout, interval)
