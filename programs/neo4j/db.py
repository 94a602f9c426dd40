# SPDX-License-Identifier: GPL-3.0-or-later
"""Neo4j. A dump is loaded beside the live graph, and takes its place while the server is stopped."""

from __future__ import annotations

import re
import time
import typing as t

from ...plugins.module_utils._base import locks
from ...plugins.module_utils._base.addresses import listens
from ..backup_base.settings import Problem
from ..ops_base.db_client import Client
from ..ops_base.session import Refusal, docker
from . import db_archive, db_copies

# Java demands a password for the store, which has only public certificates.
STORE, STORE_PASSWORD = "/tmp/trusted.p12", "public"
CERTIFICATE = re.compile(rb"-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
START_SECONDS = 600


class Database:
    ERRORS = Problem
    SUFFIX = ".dump"

    def __init__(self, client: Client) -> None:
        self.client, self.login, self.member = client, client.login, client.member

    def primary(self) -> tuple[str, int]:
        """The first member that answers. In a cluster it need not be the leader."""
        for address in self.login.addresses:
            if listens(address, self.login.port, 5):
                return address, self.login.port
        raise Refusal("No member of Neo4j answers. Run `corrente status`.")

    def address(self) -> str:
        address, port = self.primary()
        return f"{self.login.options['scheme']}+s://{address}:{port}"

    def shell(self, arguments: list[str], _terminal: bool) -> tuple[list[str], dict[str, str]]:
        """In a cluster the driver finds the leader."""
        # There are two while the CA is replaced.
        for number, certificate in enumerate(CERTIFICATE.findall(self.member.ca_file.read_bytes())):
            words = ["keytool", "-importcert", "-noprompt", "-keystore", STORE, "-storepass", STORE_PASSWORD]
            self.client.feed([*words, "-alias", f"ca{number}"], [certificate])
        trust = f"-Djavax.net.ssl.trustStore={STORE} -Djavax.net.ssl.trustStorePassword={STORE_PASSWORD}"
        variables = {"NEO4J_USERNAME": self.login.username, "NEO4J_PASSWORD": self.login.password}
        variables["JAVA_OPTS"] = f"{trust} -Duser.home=/tmp"
        return ["cypher-shell", "--address", self.address(), "--database", self.login.database, *arguments], variables

    def demand_community(self) -> None:
        if (edition := self.login.options["edition"]) != "community":
            advice = "Use `corrente backups` and `corrente restore`."
            raise Refusal(f"neo4j_edition is {edition}. Dumps and imports are for community. {advice}")

    def dump(self, output: t.IO[bytes], _plain: bool = False) -> None:
        """Writes the graph as it was at one instant. Dumps wait for each other, since they share a directory."""
        self.demand_community()
        with locks.locked(self.member.root / "data"):
            try:
                db_copies.as_owner(self.member, db_copies.copy_graph)
                with db_archive.offline(self.login, self.member, db_copies.COPY) as graph:
                    graph.dump(output)
            finally:
                db_copies.as_owner(self.member, db_copies.remove, db_copies.DUMP)

    def tidy(self) -> None:
        db_copies.as_owner(self.member, db_copies.remove, db_copies.IMPORT)

    def stage(self, dump: t.IO[bytes], _wanted: str) -> None:
        self.demand_community()
        has_applier = docker("ps", "--all", "--quiet", "--filter=label=novacorrente.tier=applier").strip()
        if has_applier or len(self.login.addresses) > 1:
            cause = "The graph follows from MongoDB's outbox, and an import would make the two differ."
            raise Refusal(f"{cause} Accepted is a single member with neo4j_applier: false.")
        db_copies.as_owner(self.member, db_copies.make, db_copies.INCOMING)
        with db_archive.offline(self.login, self.member, db_copies.INCOMING) as graph:
            graph.load(dump)
        db_copies.as_owner(self.member, db_copies.sync, db_copies.INCOMING)

    def exchange(self, _staged: None) -> None:
        """Returns when the server accepts connections again."""
        try:
            docker("stop", self.member.container)
            db_copies.as_owner(self.member, db_copies.swap_graph)
        finally:
            docker("start", self.member.container)
        deadline = time.monotonic() + START_SECONDS
        while True:
            try:
                self.primary()
                return
            except Refusal:
                if time.monotonic() > deadline:
                    raise
                time.sleep(1)
