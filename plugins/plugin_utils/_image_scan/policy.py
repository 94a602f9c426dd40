# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which vulnerabilities count against an image. Pure: the scanner's report and the date go in.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import datetime
import fnmatch
import typing as t

Values = t.Mapping[str, t.Any]

# The lowest CVSS score of each severity.
SEVERITIES = {"low": 0.0, "medium": 4.0, "high": 7.0, "critical": 9.0}
# What a waiver names to accept an image in which the scanner recognizes nothing.
NO_PACKAGES = "NO-PACKAGES"


@dataclasses.dataclass(frozen=True)
class Vulnerability:
    """``ids`` are all its names, the advisory's own first. ``score`` is None where nobody has rated it, and ``fixed`` empty where there is no fix."""

    ids: tuple[str, ...]
    package: str
    version: str
    score: float | None
    fixed: tuple[str, ...]

    def __str__(self) -> str:
        rating = "not rated" if self.score is None else f"CVSS {self.score}"
        fix = f"fixed in {', '.join(self.fixed)}" if self.fixed else "no fix"
        return f"{' / '.join(self.ids)} in {self.package} {self.version} ({rating}, {fix})"


@dataclasses.dataclass(frozen=True)
class Waiver:
    id: str
    images: str
    reason: str
    expires: datetime.date


@dataclasses.dataclass(frozen=True)
class Policy:
    severity: str
    unfixed: bool
    unrated: bool
    waivers: t.Sequence[Waiver]

    def counts(self, found: Vulnerability) -> bool:
        return (self.unfixed or bool(found.fixed)) and (self.unrated if found.score is None else found.score >= SEVERITIES[self.severity])


def waivers_of(given: t.Iterable[Values]) -> list[Waiver]:
    found = []
    for number, entry in enumerate(given):
        where = f"image_scan_waivers[{number}]"
        try:
            expires = datetime.date.fromisoformat(str(entry.get("expires")))
        except ValueError:
            raise ValueError(f"{where}.expires is {entry.get('expires')!r}. Accepted is a date such as 2027-03-31.") from None
        for key in ("id", "reason"):
            if not str(entry.get(key) or "").strip():
                raise ValueError(f"{where}.{key} is {entry.get(key)!r}. Accepted is a text that is not empty.")
        found.append(Waiver(str(entry["id"]), str(entry.get("images") or "*"), str(entry["reason"]), expires))
    return found


def matches(repository: str, pattern: str) -> bool:
    return fnmatch.fnmatchcase(repository, pattern)


def is_identified(package: Values) -> bool:
    """OSV-Scanner 2.3 and later also list the packages that they cannot look up."""
    complete = all(package.get(key) for key in ("ecosystem", "name", "version"))
    return complete and (package["ecosystem"], package["name"]) != ("Maven", "unknown")


def packages_in(report: Values) -> list[Values]:
    listed = [entry for source in report.get("results") or () for entry in source["packages"]]
    return [entry for entry in listed if is_identified(entry["package"])]


def ecosystems_in(report: Values) -> dict[str, set[str]]:
    """With the names of their packages. Each has a database of its own. Debian:13 is in that of Debian."""
    found: dict[str, set[str]] = {}
    for entry in packages_in(report):
        package = entry["package"]
        found.setdefault(package["ecosystem"].partition(":")[0], set()).add(package["name"])
    return dict(sorted(found.items()))


def fixes_of(advisories: t.Iterable[Values], package: Values) -> tuple[str, ...]:
    """A fix for another release of the distribution is none for this one. Ubuntu:24.04 is also written Ubuntu:24.04:LTS."""

    def is_about(other: Values) -> bool:
        names = {str(each.get("name")).lower().replace("_", "-").replace(".", "-") for each in (other, package)}
        one, two = (str(each.get("ecosystem")).split(":") for each in (other, package))
        return len(names) == 1 and all(left == right for left, right in zip(one, two, strict=False))

    ranges = [
        each
        for advisory in advisories
        for affected in advisory.get("affected", ())
        if is_about(affected.get("package", {}))
        for each in affected.get("ranges", ())
    ]
    return tuple(dict.fromkeys(event["fixed"] for each in ranges if each.get("type") != "GIT" for event in each["events"] if "fixed" in event))


def vulnerabilities_in(report: Values) -> list[Vulnerability]:
    """Each once, though several packages may have one source. Advisories about the same thing are a group."""
    found = []
    for entry in packages_in(report):
        package = entry["package"]
        for group in entry.get("groups") or ():
            advisories = [advisory for advisory in entry["vulnerabilities"] if advisory["id"] in group["ids"]]
            # An advisory that fixes several vulnerabilities is not waived by the name of one.
            upstream = [advisory["upstream"][0] for advisory in advisories if len(advisory.get("upstream") or ()) == 1]
            ids = tuple(dict.fromkeys([*group["ids"], *(group.get("aliases") or ()), *upstream]))
            score = float(group["max_severity"]) if group.get("max_severity") else None
            found.append(Vulnerability(ids, package["name"], package["version"], score, fixes_of(advisories, package)))
    return list(dict.fromkeys(found))


def evaluate(repository: str, report: Values, ages: t.Mapping[str, float | None], max_days: int, policy: Policy, today: datetime.date) -> dict[str, list[str]]:
    """``problems`` refuse the image. ``ages`` has the days since each ecosystem's database was fetched, or None where there is none."""
    found: dict[str, list[str]] = {"problems": [], "waived": [], "tolerated": []}
    for ecosystem, age in ages.items():
        if age is None:
            found["problems"].append(f"there is no readable database for its {ecosystem} packages")
        elif age > max_days:
            found["problems"].append(f"the database for its {ecosystem} packages is {age:.1f} days old, and image_scan_database_days is {max_days}")
    counted: list[tuple[tuple[str, ...], str]] = [] if packages_in(report) else [((NO_PACKAGES,), f"{NO_PACKAGES}: the scanner recognizes no package in it")]
    for each in vulnerabilities_in(report):
        if policy.counts(each):
            counted.append((each.ids, str(each)))
        else:
            found["tolerated"].append(str(each))
    for ids, text in counted:
        named = [waiver for waiver in policy.waivers if waiver.id in ids and matches(repository, waiver.images)]
        waiver = max(named, key=lambda waiver: waiver.expires, default=None)
        if waiver and today <= waiver.expires:
            found["waived"].append(f"{text}: waived until {waiver.expires}: {waiver.reason}")
        else:
            found["problems"].append(text + (f": its waiver expired on {waiver.expires}" if waiver else ""))
    return found
