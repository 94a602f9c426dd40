# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs skopeo, Syft, OSV-Scanner and cosign on the controller. Logins go by a file.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import typing as t

from ...module_utils._base.files import replaced
from .._apps.image import Access, ImageError, image_of

TIMEOUT = 1800
# OSV-Scanner's exit codes. 127 follows any logged error, but 1 (vulnerabilities) hides it, so neither tells much.
SCANNED, NOTHING_FOUND = (0, 1, 127), 128
# 2.5.0 reads only the second (google/osv-scanner#2983).
CACHE_VARIABLES = ("OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY", "OSV_SCALIBR_LOCAL_DB_CACHE_DIRECTORY")


def missing(signatures: bool) -> list[str]:
    return [name for name in ("skopeo", "syft", "osv-scanner", *(["cosign"] if signatures else [])) if not shutil.which(name)]


def failure_of(done: subprocess.CompletedProcess[bytes]) -> ImageError:
    last = done.stderr.decode(errors="replace").strip().rpartition("\n")[2].rpartition("level=fatal msg=")[2].strip('"')
    return ImageError(f"{done.args[0]}: {last[-400:]}")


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
            raise failure_of(done)
        return done

    def is_own(self, reference: str) -> bool:
        """Whether it is in the platform's registry, which has the private CA and is reached without a proxy."""
        return reference.removeprefix("docker://").partition("/")[0] == self.access.registry and (self.folder / "trust/ca.crt").exists()

    def direct(self, reference: str) -> dict[str, str]:
        return {"NO_PROXY": "*", "no_proxy": "*"} if self.is_own(reference) else {}

    def log_in(self, reference: str) -> None:
        """Given a file of logins, the programs no longer read the user's own."""
        image = image_of(reference)
        login = self.access.login(image.registry, image.name)
        if login and image.registry not in self.access.helpers:
            self.access = dataclasses.replace(self.access, logins={**self.access.logins, image.registry: login})
            (self.folder / "config.json").write_text(self.access.auth_file(), encoding="utf-8")

    def fetch(self, source: str, digest: str) -> None:
        """Copy an image to ``archive``. ``source`` is in skopeo's words."""
        if source.startswith("docker://"):
            self.log_in(source.removeprefix("docker://"))
        else:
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

    def scan(self, database: pathlib.Path, ecosystems: t.Collection[str] = ()) -> dict[str, t.Any]:
        """The report, made without the network. ``database`` is temporary, and has a file for each of ``ecosystems``.

        The scanner reports packages as clean if it has not read their database. Only its log tells.
        """
        (database / "osv-scanner").mkdir(exist_ok=True)
        # The directory's name since 2.5.0.
        if not (database / "osv-scalibr").exists():
            (database / "osv-scalibr").symlink_to("osv-scanner")
        options = ["--offline", "--all-packages", "--all-vulns", "--config=empty.toml", "--format=json"]
        words = ["osv-scanner", "scan", "image", "--archive", *options, str(self.archive)]
        environment = dict.fromkeys(CACHE_VARIABLES, str(database))
        done = self.run(*words, accepted=(*SCANNED, NOTHING_FOUND), environment=environment)
        try:
            report = {} if done.returncode == NOTHING_FOUND else dict(json.loads(done.stdout))
        except ValueError:
            raise failure_of(done) from None
        log = done.stderr.decode(errors="replace")
        unread = {name for name in ecosystems if f"Loaded {name} local db from {database}" not in log}
        unread.update(re.findall(r"could not load db for (.+?) ecosystem", log))
        if ecosystems and unread:
            raise ImageError(f"osv-scanner has not read the database for {', '.join(sorted(unread))}")
        return report

    def verify(self, reference: str, key: str) -> None:
        """The key alone decides. No public transparency log is asked, since a private image is in none."""
        self.log_in(reference)
        (self.folder / "key.pub").write_text(key, encoding="utf-8")
        (self.folder / "root.json").write_text('{"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1"}', encoding="utf-8")
        trust = ["--registry-cacert=trust/ca.crt"] if self.is_own(reference) else []
        options = ["--key=key.pub", "--insecure-ignore-tlog", "--trusted-root=root.json", *trust]
        words = ["cosign", "verify", *options, self.access.reachable(reference)]
        environment = {"DOCKER_CONFIG": str(self.folder), **self.direct(reference)}
        try:
            self.run(*words, environment=environment)
        except ImageError as error:
            # cosign 3 ignores signatures in the format of cosign 2 if the image has any bundle, whoever made it.
            try:
                self.run(*words, "--new-bundle-format=false", environment=environment)
            except ImageError:
                raise error from None


def write_whole(file: pathlib.Path, content: bytes) -> None:
    with replaced(file, tag=str(os.getpid())) as stream:
        stream.write(content)
