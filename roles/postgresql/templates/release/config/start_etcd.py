# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a member's etcd.

A member without data joins the cluster that another one runs, as a learner that gets its vote once it has caught up. Until then it answers "empty" on etcd's
port. Only the first member founds a cluster, and only if all others answer that. So members that lost their disks never form a second cluster.
"""

from __future__ import annotations

import http.server
import os
import pathlib
import ssl
import subprocess
import sys
import threading
import time
import typing as t
import urllib.parse

import member
from member import Json

DATA = pathlib.Path("/data")
FOUND, JOIN, WAIT = "found", "join", "wait"


def decide(name: str, answers: t.Mapping[str, Json | None]) -> tuple[str, str]:
    """What an empty member does, by the others' answers to a request for etcd's members. The text is whom to join, or why to wait."""
    for other, answer in answers.items():
        if answer and answer.get("members"):
            return JOIN, other
    silent = [other for other, answer in answers.items() if not (answer and answer.get("empty"))]
    if silent:
        return WAIT, f"Waiting for {', '.join(silent)} to answer: this member is empty, and they may have the cluster."
    first = min([name, *answers])
    return (FOUND, "") if name == first else (WAIT, f"All members are empty. {first} founds the cluster.")


class Empty(http.server.BaseHTTPRequestHandler):
    timeout = 10

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length") or 0))
        self.send_response(503)
        self.end_headers()
        self.wfile.write(b'{"empty": true, "code": 14, "message": "this member has not joined yet"}')

    do_GET = do_POST

    def log_message(self, *_arguments: t.Any) -> None:
        """The others ask every second."""


class Etcd:
    def __init__(self, settings: Json) -> None:
        self.settings, self.name, self.ports = settings, settings["name"], settings["ports"]
        self.address = settings["members"][self.name]
        self.peer_url = f"https://{self.address}:{self.ports['etcd_peer']}"

    def call(self, address: str, verb: str, **body: t.Any) -> Json | None:
        return member.ask(address, self.ports["etcd"], f"/v3/cluster/member/{verb}", body)

    def announce_empty(self) -> None:
        """The socket is closed when etcd replaces this process."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(member.CERTIFICATE, member.KEY)
        server = http.server.ThreadingHTTPServer((self.address, self.ports["etcd"]), Empty)
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def join(self, address: str, listed: list[Json]) -> list[Json]:
        """One step towards being listed as a new member. Returns the members once that is so."""
        for each in listed:
            host = str(urllib.parse.urlsplit(each["peerURLs"][0]).hostname)
            if host == self.address and not each.get("name"):
                return listed
            # This member before it lost its data, or one that it replaces: etcd takes no new member while an old one is missing.
            if host == self.address or (host not in self.settings["members"].values() and not self.call(host, "list")):
                member.say(f"Removing the former member at {host}: {self.call(address, 'remove', ID=each['ID'])}")
                return []
        answer = self.call(address, "add", peerURLs=[self.peer_url], isLearner=True) or {}
        if "members" not in answer:
            member.say(f"etcd at {address} does not take this member yet: {answer.get('message', 'no answer')}")
        return []

    def first_start(self) -> tuple[str, str]:
        """etcd's initial cluster and its state."""
        self.announce_empty()
        others = member.others(self.settings)
        while True:
            answers = {name: self.call(address, "list") for name, address in others.items()}
            action, text = decide(self.name, answers)
            if action == FOUND:
                return f"{self.name}={self.peer_url}", "new"
            if action == WAIT:
                member.say(text)
            elif listed := self.join(others[text], (answers[text] or {})["members"]):
                return ",".join(f"{each.get('name') or self.name}={each['peerURLs'][0]}" for each in listed), "existing"
            time.sleep(1)

    def get_vote(self) -> None:
        """Runs beside etcd until this member is no learner. A restart may have come in between."""
        others = member.others(self.settings).values()
        while others:
            time.sleep(1)
            for address in others:
                own = [each for each in (self.call(address, "list") or {}).get("members", ()) if self.peer_url in each["peerURLs"]]
                if own and not own[0].get("isLearner"):
                    return
                if own:
                    self.call(address, "promote", ID=own[0]["ID"])

    def options(self, initial: str, state: str) -> dict[str, t.Any]:
        client_url = f"https://{self.address}:{self.ports['etcd']}"
        tls = {"cert-file": member.CERTIFICATE, "key-file": member.KEY, "trusted-ca-file": member.CA, "client-cert-auth": "true"}
        return {
            "name": self.name,
            "data-dir": DATA,
            "listen-client-urls": client_url,
            "advertise-client-urls": client_url,
            "listen-peer-urls": self.peer_url,
            "initial-advertise-peer-urls": self.peer_url,
            "listen-metrics-urls": f"http://{self.address}:{self.ports['etcd_health']}",
            "initial-cluster": initial,
            "initial-cluster-state": state,
            **tls,
            **{f"peer-{name}": value for name, value in tls.items()},
            # An election takes up to twice its timeout, and Patroni's retry_timeout is chosen to outlast it.
            "heartbeat-interval": 100,
            "election-timeout": 1000,
            "auto-compaction-retention": "1h",
            "snapshot-count": 10000,
            "log-level": "warn",
        }


def main() -> None:
    etcd = Etcd(member.cluster())
    if sys.argv[1:] == ["vote"]:
        etcd.get_vote()
        return
    # With a log etcd ignores both values.
    has_log = any(DATA.glob("member/wal/*.wal"))
    initial, state = (f"{etcd.name}={etcd.peer_url}", "existing") if has_log else etcd.first_start()
    subprocess.Popen([sys.executable, "-B", __file__, "vote"])
    os.execvp("etcd", ["etcd", *(f"--{name}={value}" for name, value in etcd.options(initial, state).items())])


if __name__ == "__main__":
    main()
