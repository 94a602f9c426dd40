# SPDX-License-Identifier: GPL-3.0-or-later
"""One request of the backup host. Its certificate allows it to read volumes. To replace one it also needs a password."""

from __future__ import annotations

import dataclasses
import hashlib
import hmac
import pathlib
import socket
import ssl
import subprocess
import tempfile
import time
import typing as t

from ....plugins.module_utils._base.locks import locked
from ...backup_base.connections import keep_alive
from ...backup_base.settings import Json, Problem
from . import containers, exchange, mirror, pages, snapshot, sqlite_copies, wire, writers
from .host import HELD, Host, Volume, remove

GREETING = 15.0  # seconds for the handshake and the request
ABANDONED = 86400  # seconds after which the copy of a killed restore or drill is removed
# chroot keeps links inside the volume. Without names of users, rsync loads no library from there.
RSYNC_SETTINGS = """\
reverse lookup = no
log file = /dev/null
[{module}]
path = {path}
use chroot = yes
numeric ids = yes
munge symlinks = no
uid = 0
gid = 0
read only = {read_only}
refuse options = devices specials copy-devices write-devices
"""


class Session:
    def __init__(self, host: Host, connection: ssl.SSLSocket, request: Json) -> None:
        self.host, self.connection, self.request = host, connection, request

    def volume(self) -> Volume:
        volume = self.host.volume(self.request["volume"])
        volume.demand_disk()
        volume.make_work()
        return volume

    def rsync(self, folder: pathlib.Path, read_only: bool) -> None:
        wire.send(self.connection, {})
        ours, theirs = socket.socketpair()
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
            file.write(RSYNC_SETTINGS.format(module=wire.MODULE, path=folder.resolve(), read_only=read_only))
            file.flush()
            command = ["rsync", "--server", "--daemon", f"--config={file.name}", "."]
            with subprocess.Popen(command, stdin=theirs.fileno(), stdout=theirs.fileno()), ours:
                theirs.close()
                wire.relay(self.connection, ours)

    def do_list(self) -> Json:
        included = [volume for volume in self.host.volumes() if volume.options.get("backup", True)]
        return {
            "known": {str(volume): volume.known.exists() for volume in included},
            "deployed": [app for app in self.host.apps if (self.host.member(app) / "current").exists()],
        }

    def do_release(self) -> Json:
        app = self.request["app"]
        return containers.release_of(self.host.member(app)) if app in self.host.apps else {}

    def do_pages(self) -> Json:
        app = self.request["app"]
        return pages.check(self.host.member(app), self.request["paths"]) if app in self.host.apps else {}

    def do_prepare(self) -> Json:
        volume = self.volume()
        if snapshot.is_covered(self.host, volume):
            size = snapshot.take(self.host, volume, self.request.get("backup", ""))
            # Its files belong together, as those of a dump do.
            return {**dataclasses.asdict(sqlite_copies.Survey(size)), "has_command": True}
        has_command = bool(volume.options.get("before_backup"))
        with locked(volume.work / "backup.lock"):
            # An application that is stopped for a restore, or paused for the second copy, cannot run it.
            if has_command and not (HELD / volume.member).exists() and not self.request.get("again"):
                containers.before_backup(volume)
            return {**dataclasses.asdict(sqlite_copies.survey(volume)), "has_command": has_command}

    def do_pause(self) -> Json:
        return writers.pause(self.host, self.connection, self.request)

    def do_read(self) -> None:
        volume = self.volume()
        self.rsync(volume.work / mirror.TREE if snapshot.is_covered(self.host, volume) else volume.live, read_only=True)

    def do_read_databases(self) -> None:
        self.rsync(self.volume().work / sqlite_copies.TREE, read_only=True)

    def do_mark_known(self) -> Json:
        self.volume().mark_known()
        return {}

    def do_clean_up(self) -> Json:
        for volume in self.host.volumes():
            if not snapshot.is_covered(self.host, volume):
                snapshot.discard(volume)
        for volume in map(self.host.volume, self.request["volumes"]):
            remove(volume.replaced)
            if volume.incoming.exists() and volume.incoming.stat().st_ctime < time.time() - ABANDONED:
                remove(volume.incoming)
        return {}

    def do_make_room(self) -> Json:
        volume = self.volume()
        with locked(volume.work / "restore.lock"):
            exchange.make_room(volume, self.request["bytes"])
        return {}

    def do_write(self) -> None:
        volume = self.volume()
        with locked(volume.work / "restore.lock"):
            self.rsync(volume.incoming, read_only=False)

    def do_discard(self) -> Json:
        volume = self.volume()
        with locked(volume.work / "restore.lock"):
            remove(volume.incoming)
        return {}

    def do_find_users(self) -> Json:
        return {"containers": containers.users_of([self.volume()])}

    def do_log_in(self) -> Json:
        digest = hashlib.sha256(str(self.request.get("password")).encode()).hexdigest()
        if not hmac.compare_digest(digest, self.host.password_digest):
            raise Problem("REFUSED", "This host knows another platform_app_secret. Run playbooks/backup_host.yml.")
        return {}

    def do_replace(self) -> Json:
        self.do_log_in()
        return {"kept": exchange.replace(self.host, [self.host.volume(name) for name in self.request["volumes"]])}

    def answer(self) -> None:
        certificate: t.Any = self.connection.getpeercert()
        names = {name for _kind, name in certificate.get("subjectAltName", ())}
        if self.host.client_name not in names or names.isdisjoint(self.host.clients):
            raise Problem("REFUSED", "The certificate is not that of a backup host.")
        work = getattr(self, f"do_{self.request.get('do')}", None)
        if work is None:
            raise Problem("REFUSED", f"There is no request {self.request.get('do')!r}. Run playbooks/backup_host.yml.")
        # Nobody reads a volume that is half replaced, or changes the copy that replaces it.
        exchange.finish(self.host)
        result = work()
        if result is not None:
            wire.send(self.connection, result)


def serve(host: Host, plain: socket.socket) -> None:
    """Raises OSError if the connection fails."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=host.ca_file)
    context.minimum_version, context.verify_mode = ssl.TLSVersion.TLSv1_3, ssl.CERT_REQUIRED
    context.load_cert_chain(host.certificate)
    plain.settimeout(GREETING)
    keep_alive(plain)
    with context.wrap_socket(plain, server_side=True) as connection:
        try:
            Session(host, connection, wire.receive(connection)).answer()
        except Problem as exc:
            wire.send(connection, {"problem": exc.code, "message": exc.message})
        except (OSError, RecursionError) as exc:
            wire.send(connection, {"problem": "FAILED", "message": str(exc)})
