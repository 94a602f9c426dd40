# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs skopeo, Syft, OSV-Scanner and cosign on the controller. Logins go by a file.

Private to this collection.
"""

from __future__ import annotations

import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import time
import typing as t
import zipfile

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError

TIMEOUT = 1800
# OSV-Scanner's exit codes.
SCANNED, NOTHING_FOUND = (0, 1), 128


def missing(signatures: bool) -> list[str]:
    return [name for name in ("skopeo", "syft", "osv-scanner", *(["cosign"] if signatures else [])) if not shutil.which(name)]


def database_age(database: pathlib.Path, ecosystem: str) -> float | None:
    """Days since it was fetched. OSV-Scanner itself reports packages as clean where their database is missing or damaged."""
    file = database / "osv-scanner" / ecosystem / "all.zip"
    try:
        with zipfile.ZipFile(file) as archive:
            return (time.time() - file.stat().st_mtime) / 86400 if archive.namelist() else None
    except (OSError, zipfile.BadZipFile):
        return None


class Programs:
    """``folder`` is private and temporary. It is also the working directory, so that no settings of a project are found."""

    def __init__(self, folder: pathlib.Path, access: Access, architecture: str) -> None:
        self.folder, self.access, self.architecture = folder, access, architecture
        self.archive = folder / "image.tar"
        (folder / "config.json").write_text(access.auth_file(), encoding="utf-8")
        (folder / "empty.toml").touch()
        (folder / "trust").mkdir()
        if os.path.isfile(access.ca_file):
            shutil.copy(access.ca_file, folder / "trust/ca.crt")

    def run(
        self, *words: str | pathlib.Path, accepted: t.Container[int] = (0,), environment: t.Mapping[str, str] | None = None
    ) -> subprocess.CompletedProcess[bytes]:
        try:
            done = subprocess.run(
                words, capture_output=True, timeout=TIMEOUT, cwd=self.folder, env={**os.environ, **(environment or {})}, stdin=subprocess.DEVNULL, check=False
            )
        except (OSError, subprocess.TimeoutExpired) as error:
            raise ImageError(f"{words[0]} did not run to its end ({type(error).__name__})") from None
        if done.returncode not in accepted:
            last = done.stderr.decode(errors="replace").strip().rpartition("\n")[2].rpartition("level=fatal msg=")[2].strip('"')
            raise ImageError(f"{words[0]}: {last[-400:]}")
        return done

    def is_own(self, reference: str) -> bool:
        """Whether it is in the platform's registry, which has the private CA and is reached without a proxy."""
        return reference.removeprefix("docker://").partition("/")[0] == self.access.registry and (self.folder / "trust/ca.crt").exists()

    def direct(self, reference: str) -> dict[str, str]:
        return {"NO_PROXY": "*", "no_proxy": "*"} if self.is_own(reference) else {}

    def fetch(self, source: str, digest: str) -> None:
        """Copy an image to ``archive``. ``source`` is in skopeo's words."""
        if not source.startswith("docker://"):
            found = "sha256:" + hashlib.sha256(self.run("skopeo", "inspect", "--raw", source).stdout).hexdigest()
            if found != digest:
                raise ImageError(f"{source} holds {found}")
        self.archive.unlink(missing_ok=True)
        options = [f"--src-authfile={self.folder}/config.json", *([f"--src-cert-dir={self.folder}/trust"] if self.is_own(source) else [])]
        platform = ["--override-os=linux", f"--override-arch={self.architecture}"]
        # OSV-Scanner reads Docker's archives only, and skopeo writes none from layers that are compressed with zstd.
        with tempfile.TemporaryDirectory(dir=self.folder) as layers:
            options += ["--quiet", "--remove-signatures", "--retry-times=2", "--dest-decompress"]
            reached = f"docker://{self.access.reachable(source.removeprefix('docker://'))}" if source.startswith("docker://") else source
            self.run("skopeo", *platform, "copy", *options, reached, f"dir:{layers}", environment=self.direct(source))
            self.run("skopeo", "copy", "--quiet", f"dir:{layers}", f"docker-archive:{self.archive}")

    def write_sbom(self, file: pathlib.Path, name: str, digest: str) -> None:
        words = ["syft", "scan", f"docker-archive:{self.archive}", f"--source-name={name}", f"--source-version={digest}", "--output=cyclonedx-json"]
        write_whole(file, self.run(*words, environment={"SYFT_CHECK_FOR_APP_UPDATE": "false"}).stdout)

    def scan(self, database: pathlib.Path, update: bool) -> dict[str, t.Any]:
        """No name of a package leaves the controller: whole databases are fetched."""
        options = ["--offline", *(["--download-offline-databases"] if update else []), "--all-packages", "--all-vulns", "--config=empty.toml", "--format=json"]
        words = ["osv-scanner", "scan", "image", "--archive", *options, str(self.archive)]
        done = self.run(*words, accepted=(*SCANNED, NOTHING_FOUND), environment={"OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY": str(database)})
        try:
            return {} if done.returncode == NOTHING_FOUND else dict(json.loads(done.stdout))
        except ValueError:
            raise ImageError("osv-scanner has written no report") from None

    def verify(self, reference: str, key: str) -> None:
        """The key alone decides. No public transparency log is asked, since a private image is in none."""
        (self.folder / "key.pub").write_text(key, encoding="utf-8")
        (self.folder / "root.json").write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}', encoding="utf-8")
        trust = ["--registry-cacert=trust/ca.crt"] if self.is_own(reference) else []
        words = ["cosign", "verify", "--key=key.pub", "--private-infrastructure", "--trusted-root=root.json", *trust, self.access.reachable(reference)]
        self.run(*words, environment={"DOCKER_CONFIG": str(self.folder), **self.direct(reference)})


def write_whole(file: pathlib.Path, content: bytes) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    partial = file.with_name(f".{file.name}.{os.getpid()}")
    try:
        with partial.open("wb") as stream:
            stream.write(content)
            stream.flush()
            os.fsync(stream.fileno())
        partial.replace(file)
    finally:
        partial.unlink(missing_ok=True)
