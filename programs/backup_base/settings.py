# SPDX-License-Identifier: GPL-3.0-or-later
"""What the role `backup` has written for this host, and what all parts share: names of failures, files that are there whole or not at all."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import hmac
import json
import pathlib
import shutil
import threading
import typing as t

from ...plugins.module_utils._base.files import replaced

FILE = "/etc/platform-backup/settings.json"
Json = dict[str, t.Any]


class Failure(Exception):
    """A backup or a restore that cannot be trusted. `code` names the cause in one word, the message says what a person can do."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(f"{code}: {message}")
        self.code = code

    def with_advice(self, advice: str) -> Failure:
        return Failure(self.code, f"{str(self).partition(': ')[2]} {advice}".rstrip())


class Problem(Exception):
    """The same in an agent. It reaches the backup host as it is."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(f"{code}: {message}")
        self.code, self.message = code, message


def message_in(line: bytes | bytearray) -> Json:
    """Raises Problem if the other side reports one."""
    message: Json = json.loads(line)
    if "problem" in message:
        raise Problem(message["problem"], message["message"])
    return message


@dataclasses.dataclass(frozen=True)
class Settings:
    """`key` is the one secret from which each tier's repository has its own password; `s3` has the keys of S3 by restic's names for them,
    `tiers` holds how each system is reached. `backup_hosts` has the repository of each backup host in the inventory's
    order, if there are several. `together` has the stores of the common schedule, and `max_pause` is in seconds.
    """

    platform: str
    directory: pathlib.Path
    metrics: pathlib.Path
    ca_file: str
    repositories: tuple[str, ...]
    username: str
    password: str = dataclasses.field(repr=False)
    key: str = dataclasses.field(repr=False)
    s3: dict[str, str] = dataclasses.field(repr=False)
    keep: dict[str, int]
    tiers: dict[str, Json] = dataclasses.field(repr=False)
    backup_hosts: tuple[str, ...] = ()
    together: tuple[str, ...] = ()
    max_pause: float = 2

    @classmethod
    def load(cls, path: str = FILE) -> Settings:
        """Raises Failure where this host is no backup host, or the file is not the role's."""
        try:
            with open(path, encoding="utf-8") as stream:
                found = json.load(stream)
            found["backup_hosts"] = tuple(found.get("backup_hosts", ()))
            found["together"] = tuple(found.get("together", ()))
            found.setdefault("max_pause", cls.max_pause)
            known = {field.name for field in dataclasses.fields(cls)} - {"tiers"}
            values = {name: found[name] for name in known}
        except OSError as exc:
            raise Failure("NO_SETTINGS", f"{path}: {exc.strerror}. The role backup writes it on the hosts of the group backup.") from exc
        except (ValueError, KeyError) as exc:
            raise Failure("NO_SETTINGS", f"{path} lacks {exc}: run playbooks/site.yml again.") from exc
        values.update(directory=pathlib.Path(found["directory"]), metrics=pathlib.Path(found["metrics"]), repositories=tuple(found["repositories"]))
        return cls(tiers={name: value for name, value in found.items() if name not in known}, **values)

    def secret(self, purpose: str) -> str:
        """A password of its own for each purpose: who learns one cannot tell the others."""
        return hmac.new(self.key.encode(), purpose.encode(), hashlib.sha256).hexdigest()

    def set_of(self, tier: str) -> pathlib.Path:
        """The directory that is brought up to date, and of which each snapshot is a copy."""
        return self.directory / "sets" / tier


def write(path: pathlib.Path, text: str, mode: int = 0o600) -> None:
    """The file has its new content or the old one, also after a power cut."""
    with replaced(path, mode=mode, tag=str(threading.get_native_id())) as stream:
        stream.write(text.encode())


def read(path: pathlib.Path) -> Json | None:
    """A JSON file; None where there is none or it is not whole."""
    try:
        found = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return None
    return found if isinstance(found, dict) else None


def size(folder: pathlib.Path) -> int:
    """Bytes of all files below a directory."""
    return sum(path.lstat().st_size for path in folder.rglob("*") if path.is_file())


def reserve(total: int) -> int:
    """Bytes of a disk that stay for the servers on it."""
    return min(total // 10, 2 * 2**30)


def usable(total: int, free: int) -> int:
    """Bytes that a backup or a restore may take."""
    return max(0, free - reserve(total))


def demand_space(folder: pathlib.Path, needed: int, purpose: str) -> None:
    """Raises Failure unless the disk of this folder can spare that many bytes."""
    disk = shutil.disk_usage(folder)
    spare = usable(disk.total, disk.free)
    if needed > spare:
        raise Failure("FULL", f"{purpose} needs {needed >> 20} MiB in {folder} on the backup host, which can spare {spare >> 20} MiB.")


@contextlib.contextmanager
def secret_file(path: pathlib.Path, text: str) -> t.Iterator[pathlib.Path]:
    """A file for a program that takes its password from one, as long as it runs."""
    write(path, text)
    try:
        yield path
    finally:
        path.unlink(missing_ok=True)
