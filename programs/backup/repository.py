# SPDX-License-Identifier: GPL-3.0-or-later
"""A tier's snapshots at one server, by restic (https://restic.readthedocs.io/en/stable/075_scripting.html has its exit codes)."""

from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import tempfile
import time
import typing as t

from ..backup_base import peers
from ..backup_base.order import Snapshot
from ..backup_base.settings import Failure, Json, Settings
from ..backup_base.space import demand_repository_space
from . import outages

AHEAD = "ahead"  # host of a snapshot that is no backup: it brings data of which one will be made
PATIENCE = 60.0  # seconds that a server may be gone in the middle of a command; restic alone would go on for 15 minutes
CODES = {
    3: ("UNREADABLE", "Files vanished or could not be read while the snapshot was made."),
    10: ("NO_REPOSITORY", "There is no repository at the server."),
    11: ("LOCKED", "The repository is locked by somebody else."),
    12: ("WRONG_KEY", "The repository does not open with backup_encryption_password."),
}
# What restic says, in the order in which it is believed.
WORDS = {
    "FULL": re.compile(r"no space left|insufficient storage|request entity too large|quota", re.IGNORECASE),
    "DAMAGED": re.compile(
        r"ciphertext verification failed|hash mismatch|does not match id|invalid data returned|damaged|not enough data|unexpected EOF|input/output error",
        re.IGNORECASE,
    ),
    "WRONG_KEY": re.compile(r"wrong password|no key found", re.IGNORECASE),
    "GONE": re.compile(
        r"connection refused|no route to host|timeout|connection reset|no such host|broken pipe|\bEOF\b|bad gateway|service unavailable", re.IGNORECASE
    ),
    "REFUSED": re.compile(r"(?i)access denied|access key id|signature we|security token|unauthorized|forbidden"),
    # restic asks "Is there a repository" after every failure to read one, so that question says nothing.
    "NO_REPOSITORY": re.compile(r"bucket does not exist|repository does not exist", re.IGNORECASE),
}
KEYS = {"s3": "backup_s3_access_key and backup_s3_secret_key", "rest": "backup_server_password"}
# What restic says about one request, such as Load(<data/5f2e>, 0, 0): it tries again, it has succeeded after all, or it gives up.
REQUEST = re.compile(r"(?P<request>\w+\(.*?\)) (?:(?P<retrying>returned error, retrying)|(?P<recovered>operation successful after)|failed:)")
QUESTION = "Is there a repository at"
NOISE = re.compile(r"^Fatal: | returned error, retrying after \S+(?=:)")
ENDED = re.compile(r"signal \w+ received|context canceled")


def retried(said: str) -> set[str]:
    """The requests that restic is still trying again. It runs several at a time."""
    last = {found["request"]: found for found in REQUEST.finditer(said)}
    return {request for request, found in last.items() if found["retrying"]}


def unrecovered(said: str) -> str:
    """What restic said, without the errors of requests that succeeded later."""
    lines = [(line, REQUEST.search(line)) for line in said.splitlines()]
    last = {found["request"]: found for _line, found in lines if found}
    return "\n".join(line for line, found in lines if not (found and last[found["request"]]["recovered"]))


def without_login(text: str) -> str:
    return re.sub(r"://[^/\s]*@", "://", text)


def message_in(line: str) -> str:
    """Returns the text of a line that restic has printed as JSON, or else the line."""
    try:
        found = json.loads(line)
        return str(found["message"] if "message" in found else f"{found['item']}: {found['error']['message']}")
    except (ValueError, TypeError, KeyError):
        return line


def last_words(said: str) -> str:
    """Returns restic's last messages as plain text, without its retries and what it says when it is ended."""
    lines = [line for each in said.splitlines() for line in message_in(each).partition(QUESTION)[0].splitlines()]
    causes = [NOISE.sub("", line).strip() for line in lines if not ENDED.search(line)]
    return " ".join(list(dict.fromkeys(filter(None, causes)))[-3:])[-600:]


def gone(where: str, cause: str) -> Failure:
    return Failure("GONE", without_login(f"The repository {where} does not answer: {cause}"))


def name_of(code: int, said: str, where: str) -> Failure:
    """What went wrong, from the exit code and the last words of restic."""
    said, where = unrecovered(said), without_login(where)
    last = without_login(last_words(said))
    for name, words in WORDS.items():
        if words.search(said) and code not in CODES:
            if name == "GONE":
                # Go puts the cause last, after the request and the address.
                return gone(where, next((part for part in last.split(": ")[-1:] if words.search(part)), last))
            keys = KEYS.get(where.partition(":")[0]) if name == "REFUSED" else ""
            return Failure(name, f"{where} does not accept {keys}: {last}" if keys else f"{where}: {last}")
    name, meaning = CODES.get(code, ("FAILED", f"restic ended with {code}."))
    # Of a missing repository, restic only says the same in three lines.
    return Failure(name, f"{where}: {meaning}" if name == "NO_REPOSITORY" else f"{where}: {meaning} {last}")


class Repository:
    """`path` is a place in restic's words, such as rest:https://192.0.2.7:8440/backup or s3:https://s3.example.org/bucket, or a directory."""

    def __init__(self, settings: Settings, tier: str, path: str, key: str = "") -> None:
        self.where = f"{path.rstrip('/')}/{tier}"
        self.host = settings.platform
        self.settings, self.path = settings, path
        # The folder whose disk a backup must not fill. The first repository is this host's own.
        self.disk = settings.directory if path in settings.repositories[:1] and not path.startswith("s3:") else None
        # The files of a repository on this host stay its server's.
        self.owner = os.stat(self.where).st_uid if os.path.isdir(self.where) else None
        # Each place learns its own secrets only. In S3 the private CA counts beside those that the host trusts.
        s3 = {**settings.s3, "SSL_CERT_DIR": os.path.dirname(settings.ca_file)}
        rest = {"RESTIC_REST_USERNAME": settings.username, "RESTIC_REST_PASSWORD": settings.password, "RESTIC_CACERT": settings.ca_file}
        self.environment = {
            **os.environ,
            "RESTIC_REPOSITORY": self.where,
            "RESTIC_PASSWORD": key or settings.secret(tier),
            "RESTIC_CACHE_DIR": str(settings.directory / "cache"),
            **(s3 if path.startswith("s3:") else rest),
        }

    def restic(self, *arguments: str, directory: pathlib.Path | None = None) -> str:
        """What restic prints. Waits while the repository is locked, as where old snapshots are removed. Raises Failure."""
        # restic would try a host that is off for a minute or more.
        if self.path in peers.others(self.settings) and not peers.answers(self.settings, self.path):
            raise Failure("OFF", f"The backup host {peers.name_of(self.path)} does not answer.")
        if cause := outages.cause_of(self.path):
            raise gone(self.where, cause)
        if self.owner is None:
            try:
                return self.run(*arguments, directory=directory)
            except Failure as exc:
                if exc.code != "LOCKED":
                    raise
            # restic would wait for a process that was killed, too. This removes only the locks of such: root can tell who is alive, the server's user cannot.
            self.run("unlock")
        return self.run("--retry-lock=10m", *arguments, directory=directory)

    def run(self, *arguments: str, directory: pathlib.Path | None = None) -> str:
        """What restic prints. Ends it where the server stays away; raises Failure."""
        if self.disk and "backup" in arguments:
            demand_repository_space(self.disk)
        command = ["restic", *arguments, *([] if self.owner is None else ["--no-cache"])]
        # restic goes on writing at the end, wherever this reads.
        with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("a+") as errors:
            process = subprocess.Popen(command, env=self.environment, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=errors, user=self.owner)
            since: dict[str, float] = {}
            try:
                while True:
                    try:
                        code = process.wait(timeout=1)
                        break
                    except subprocess.TimeoutExpired:
                        if self.disk and "backup" in arguments:
                            demand_repository_space(self.disk)
                        errors.seek(0)
                        now = time.monotonic()
                        said = errors.read()
                        since = {request: since.get(request, now) for request in retried(said)}
                        # restic would try a wrong key or a missing bucket again and again.
                        is_final = WORDS["REFUSED"].search(said) or WORDS["NO_REPOSITORY"].search(said)
                        is_refused = any("config" in request for request in since) and is_final
                        if is_refused or now - min(since.values(), default=now) > PATIENCE:
                            process.terminate()
                            process.wait()
                            code = 1  # its own code would only tell of the signal
                            break
            finally:
                if process.poll() is None:
                    process.kill()
                    process.wait()
            output.seek(0)
            errors.seek(0)
            if code:
                raise name_of(code, errors.read(), self.where)
            return output.read()

    def add(self, directory: pathlib.Path, begin: float, end: float, number: int = 0, *more: str) -> Json:
        """Take the directory as a snapshot. The answer is restic's summary: snapshot_id, total_bytes_processed, data_added_packed (bytes)."""
        tags = ",".join([f"from={begin:.3f},to={end:.3f},number={number}", *more])
        # Without --force restic reads only files whose size, time or inode changed since the last snapshot.
        command = ["backup", ".", "--json", "--no-scan", "--host", self.host, "--tag", tags]
        try:
            said = self.restic(*command, directory=directory)
        except Failure as exc:
            if exc.code != "NO_REPOSITORY":
                raise
            # The first backup makes it. Asking each time whether it is there would cost each backup a start of restic.
            self.restic("init")
            said = self.restic(*command, directory=directory)
        return t.cast(Json, json.loads(said.splitlines()[-1]))

    def bring_ahead(self, directory: pathlib.Path) -> None:
        """Take what the next backup will hold beside the last one's data, so that it need not wait for their way here."""
        self.restic("backup", ".", "--no-scan", "--host", AHEAD, directory=directory)

    def snapshots(self) -> list[Snapshot]:
        found = map(Snapshot.of, json.loads(self.restic("snapshots", "--json", "--no-lock")) or [])
        return [one for one in found if one.host != AHEAD]

    def forget_ahead(self) -> None:
        """Keeps only the last data that were brought ahead. It also waits for a backup that is being made."""
        self.restic("forget", f"--host={AHEAD}", "--group-by=", "--keep-last=1")

    def restore(self, snapshot: Snapshot, target: pathlib.Path) -> None:
        """Each part is decrypted and compared with its hash on the way: a flipped byte is DAMAGED."""
        self.restic("restore", snapshot.id, "--target", str(target))
