# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks one image after another.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import datetime
import functools
import json
import os
import pathlib
import re
import tempfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError, image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import Image, source_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan import databases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.policy import Policy, Values, ecosystems_in, evaluate, matches
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.programs import Programs, write_whole


def repository_of(image: Image) -> str:
    return f"{image.registry}/{image.name}"


def sources_of(image: Image, listed: t.Any) -> list[str]:
    """Where the image is had, in skopeo's words. The platform's registry may get it only later in the run."""
    source = str((source_for(image, listed) or {}).get("source") or "")
    transport, _colon, rest = source.partition(":")
    if transport == "docker":
        source = f"docker://{repository_of(image_of(rest.lstrip('/')))}@{image.digest}"
    elif source:
        path, colon, name = rest.partition(":")
        source = f"{transport}:{os.path.abspath(path)}{colon}{name}"
    return list(dict.fromkeys(filter(None, [source, f"docker://{repository_of(image)}@{image.digest}"])))


def first_that_works(attempts: t.Iterable[t.Callable[[], None]]) -> list[str]:
    """The errors, where none does."""
    errors = []
    for attempt in attempts:
        try:
            attempt()
        except ImageError as error:
            errors.append(str(error))
        else:
            return []
    return list(dict.fromkeys(errors))


@dataclasses.dataclass
class Scanner:
    """``listed`` is registry_images. ``updates`` has each ecosystem whose update was tried, with what went wrong."""

    programs: Programs
    policy: Policy
    signatures: t.Sequence[Values]
    listed: t.Any
    reports: pathlib.Path
    database: pathlib.Path
    database_days: int
    update: bool
    updates: dict[str, str] = dataclasses.field(default_factory=dict)

    def check(self, image: Image) -> dict[str, t.Any]:
        """The image has a digest. What cannot be checked is a problem."""
        repository, sources = repository_of(image), sources_of(image, self.listed)
        stem = re.sub(r"[^\w.-]", "_", f"{image.name}-{image.digest}")
        result: dict[str, t.Any] = {"image": f"{repository}@{image.digest}", "sbom": "", "problems": [], "waived": [], "tolerated": []}
        try:
            result.update(self.scanned(image, sources, self.reports / f"{stem}.cdx.json"))
        except ImageError as error:
            result["problems"].append(f"it could not be scanned: {error}")
        result["problems"] += self.unsigned(repository, sources)
        write_whole(self.reports / f"{stem}.json", json.dumps(result, indent=2).encode())
        return result

    def scanned(self, image: Image, sources: t.Sequence[str], sbom: pathlib.Path) -> dict[str, t.Any]:
        if errors := first_that_works(functools.partial(self.programs.fetch, source, str(image.digest)) for source in sources):
            raise ImageError("; ".join(errors))
        if not sbom.exists():
            self.programs.write_sbom(sbom, repository_of(image), str(image.digest))
        with tempfile.TemporaryDirectory(dir=self.programs.folder) as folder:
            selection = pathlib.Path(folder).resolve()
            # The first scan has no advisories, and only lists the packages.
            ecosystems = ecosystems_in(self.programs.scan(selection))
            ages = {name: self.select(name, packages, selection) for name, packages in ecosystems.items()}
            report = self.programs.scan(selection, ecosystems)
        today = datetime.datetime.now(datetime.UTC).date()
        return {"sbom": str(sbom), **evaluate(repository_of(image), report, ages, self.database_days, self.policy, today)}

    def select(self, ecosystem: str, packages: set[str], selection: pathlib.Path) -> float | None:
        """Write the advisories about the packages to ``selection``. Returns their database's age, if it is readable."""
        if self.update and ecosystem not in self.updates:
            self.updates[ecosystem] = databases.update(self.database, ecosystem)
        source, target = databases.file_of(self.database, ecosystem), databases.file_of(selection, ecosystem)
        readable = databases.write_selection(source, target, packages)
        return databases.database_age(self.database, ecosystem) if readable else None

    def unsigned(self, repository: str, sources: t.Sequence[str]) -> list[str]:
        """One of the keys for the repository is enough, so that a key can be replaced. A copy into the platform's registry has no signature."""
        keys = [str(entry["key"]) for entry in self.signatures if matches(repository, str(entry["images"]))]
        references = [source.removeprefix("docker://") for source in sources if source.startswith("docker://")]
        errors = first_that_works(functools.partial(self.programs.verify, reference, key) for reference in references for key in keys)
        return [f"it has no valid signature by a key in image_scan_signatures: {'; '.join(errors)}"] if errors else []
