# SPDX-License-Identifier: GPL-3.0-or-later
"""OSV-Scanner without the network, by its source (google/osv-scanner, and google/osv-scalibr since 2.5.0).

The "image" is a list of packages. An advisory matches by the package's name alone.
"""

from __future__ import annotations

import dataclasses
import json
import pathlib
import subprocess
import typing as t
import zipfile

# The variable and the directory of the databases.
CACHES = {
    # internal/clients/clientimpl/localmatcher/localmatcher.go
    "2.2.2": ("OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY", "osv-scanner"),
    # osv-scalibr, enricher/vulnmatch/osvlocal/matcher.go
    "2.5.0": ("OSV_SCALIBR_LOCAL_DB_CACHE_DIRECTORY", "osv-scalibr"),
    # CHANGELOG.md of 2.5.1: the old variable is read again. The directory keeps its new name.
    "2.6.0": ("OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY", "osv-scalibr"),
}


@dataclasses.dataclass
class OsvScanner:
    """In place of subprocess.run. ``loaded`` has the advisories that it was given."""

    version: str
    packages: list[dict[str, str]]
    loaded: list[str] = dataclasses.field(default_factory=list)

    def __call__(self, words: t.Sequence[str], env: dict[str, str], **_more: t.Any) -> t.Any:
        if words[0] != "osv-scanner":
            return subprocess.CompletedProcess(words, 0, b"", b"")
        variable, directory = CACHES[self.version]
        entries: list[dict[str, t.Any]] = [{"package": package} for package in self.packages]
        known = [entry for entry in entries if entry["package"]["ecosystem"]]
        log, code = "", 0
        for entry in known:
            ecosystem = entry["package"]["ecosystem"].partition(":")[0]
            file = pathlib.Path(env.get(variable, "/nonexistent"), directory, ecosystem, "all.zip")
            if zipfile.is_zipfile(file):
                log += f"Loaded {ecosystem} local db from {file}\n"
                self.match(entry, file)
                continue
            log, code = f"{log}could not load db for {ecosystem} ecosystem: unable to fetch OSV database\n", 127
            # osv-scalibr, enricher/vulnmatch/osvlocal/osvlocal.go: the first error ends the matching.
            if self.version != "2.2.2":
                break
        # cmd/osv-scanner/internal/cmd/run.go, 2.2.2 and 2.6.0: vulnerabilities come before logged errors.
        if any(entry.get("groups") for entry in known):
            code = 1
        # pkg/osvscanner/osvscanner.go: 2.2.2 drops the packages that it cannot look up, and later versions list them.
        report = {"results": [{"packages": known if self.version == "2.2.2" else entries}]}
        return subprocess.CompletedProcess(words, code, json.dumps(report).encode(), log.encode())

    def match(self, entry: dict[str, t.Any], file: pathlib.Path) -> None:
        with zipfile.ZipFile(file) as archive:
            for name in archive.namelist():
                advisory = json.loads(archive.read(name))
                self.loaded.append(advisory["id"])
                if advisory["affected"][0]["package"]["name"] == entry["package"]["name"]:
                    entry.setdefault("vulnerabilities", []).append(advisory)
                    entry.setdefault("groups", []).append({"ids": [advisory["id"]], "max_severity": "9.8"})
