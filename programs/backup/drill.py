# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill: every step of a restore except the one that replaces live data, and a report."""

from __future__ import annotations

import datetime
import functools
import json
import os
import pathlib
import shutil
import time
import typing as t

from ...plugins.module_utils._base import web
from ...plugins.module_utils._base.locks import locked
from ..backup_base import ledger
from ..backup_base.containers import Scratch, wait
from ..backup_base.drivers import optional
from ..backup_base.settings import Failure, Json, Settings, read, write
from ..minio import backup as minio
from ..mongodb import restore as mongodb_restore
from ..neo4j import backup as neo4j
from . import report as report_page
from . import restore
from .jobs import has_ledger, rolled_until, said, source_of, system_of, tell
from .repository import Repository
from .restore import Copies, Restored, room, scratch_in, timed

# Starts the users' applications on the restored data.
Starter = t.Callable[[Settings, t.Mapping[str, Restored]], Json]


def in_turn(copies: Copies, today: datetime.date) -> Copies:
    """Another repository's copy first each month, so that drills prove all of them."""
    first = (today.year * 12 + today.month) % len(copies)
    return copies[first:] + copies[:first]


def build_graph(settings: Settings, restored: t.Mapping[str, Restored], scratch: Scratch) -> neo4j.Graph:
    """The graph follows from MongoDB's outbox, so that it is a phase of MongoDB's restore, and what is wrong with it is said there."""
    if "mongodb" not in restored or not settings.tiers.get("neo4j") or source_of(settings, "neo4j") != "mongodb":
        return neo4j.Graph()
    report = restored["mongodb"].report
    if not settings.tiers.get("api") or (settings.tiers["neo4j"]["edition"] != "community" and "neo4j" not in restored):
        report["notes"] = ["the graph is not verified: that takes the API's image and, of Neo4j Enterprise, a backup that could be restored"]
        return neo4j.Graph()
    try:
        with timed(report["phases"], "graph"):
            graph = neo4j.revive(settings, restored["mongodb"].revived.address, scratch)
        # Each change has the next number in the outbox, which is the graph's ledger.
        report["notes"] = [f"the graph reaches as far, with all {graph.newest} changes"]
        return graph
    except Exception as exc:  # whatever a client raises is a graph that was not proven
        report["wrong"].append(f"the graph: {type(exc).__name__} {exc}")
        return neo4j.Graph()
    finally:
        report["seconds"] = round(sum(report["phases"].values()), 1)


def ask_api(settings: Settings, restored: t.Mapping[str, Restored], graph: neo4j.Graph, scratch: Scratch) -> list[str]:
    """Start the released API on what was restored, and ask it what a user asks. The answer says what is wrong."""
    if not settings.tiers.get("api") or "minio" not in restored:
        return []
    values = {"MINIO_ENDPOINT": f"{restored['minio'].revived.address}:9000", "MINIO_ACCESS_KEY": minio.USER, "DUCKDB_PATH": "/tmp/duckdb"}
    values.update(dict.fromkeys(["MINIO_SECRET_KEY_FILE", "SECRET_KEY_FILE", "API_ADMIN_PASSWORD_FILE"], "/key"))
    variables = [f"--env={name}={value}" for name, value in values.items()]
    if "mongodb" in restored:
        variables += mongodb_restore.options_for_api(restored["mongodb"].revived.address, settings.tiers["mongodb"]["database"])
    try:
        address = scratch.start("api", settings.tiers["api"]["image"], options=[*variables, *graph.options, "--tmpfs=/tmp:mode=1777", "--memory=1g"])
        url = f"http://{address}:8000"
        wait("the released API is ready on what was restored", lambda: web.answers(address, 8000, "/ready"))
        token = ask(f"{url}/api/v1/auth/token", {"username": "admin", "password": scratch.password})["access_token"]
        tables = [table["name"] for table in ask(f"{url}/api/v1/tables", token=token)["tables"]]
        for name in tables:
            ask(f"{url}/api/v1/tables/{name}?limit=1", token=token)
        if "mongodb" in restored:
            ask(f"{url}/api/v1/insights", token=token)
            if graph.linked and not ask(f"{url}/api/v1/insights/{graph.linked}/neighbours", token=token)["links"]:
                raise Failure("DIFFERENT", f"Insight {graph.linked} has no links.")
    except (Failure, OSError, ValueError, KeyError) as exc:
        return [f"the API: {type(exc).__name__} {exc}. It said: {scratch.said('api')}"]
    restored["minio"].report["tables"] = len(tables)
    return []


def ask(url: str, body: Json | None = None, token: str = "") -> Json:
    headers = {"Content-Type": "application/json", **({"Authorization": f"Bearer {token}"} if token else {})}
    text = web.fetch(*web.target_of(url), headers, json.dumps(body) if body else None, range(200, 300), 20)
    return t.cast(Json, json.loads(text))


def drill(settings: Settings, tiers: t.Sequence[str], moment: float | None, start: Starter | None = None) -> Json:
    """Restore the systems beside the platform, compare, ask the API on them, see that damage would be noticed, write the report, and remove all again."""
    # The timer's next drill is a month away, so that this one waits for a rollout.
    while any(rolled_until(settings, tier) for tier in tiers):
        time.sleep(5)
    with locked(settings.directory / "restore.lock"), room(settings), scratch_in(settings) as scratch:
        began = time.time()
        restored: dict[str, Restored] = {}
        systems: dict[str, Json] = {}
        for tier in tiers:
            # A graph that knows more than the restored outbox could not be compared with it.
            source = restored.get(source_of(settings, tier))
            until = source.report["moment"] if source else moment
            try:
                copies, unread, *_more = restore.find(settings, tier, until)
                chosen = restore.Found(in_turn(copies, datetime.datetime.now(datetime.UTC).date()), unread)
                restored[tier] = restore.bring_back(settings, tier, chosen, until, scratch)
                systems[tier] = restored[tier].report
            except Exception as exc:  # whatever a client raises is a restore that was not proven
                systems[tier] = {"wrong": [said(exc)], "lost": [], "seconds": 0}
        others = ask_api(settings, restored, build_graph(settings, restored, scratch), scratch)
        applications = start(settings, restored) if start else {}
        others += [report_page.about(name, found) for name, found in applications.items() if found["fails"]]
        # Last, because a dry run may change or stop its server.
        for tier, one in restored.items():
            dry_run(settings, tier, one, scratch)
        seconds = round(time.time() - began, 1)
        others += self_test(settings, tiers[0], restored)
        report: Json = {
            "time": began, "seconds": seconds, "systems": systems, "applications": applications,
            "wrong": [f"{tier}: {problem}" for tier, found in systems.items() for problem in found["wrong"] + found["lost"]] + others,
            # Up to here all of them can be restored: what `--to` may name.
            "common": min((found["moment"] for found in systems.values() if "moment" in found), default=None),
            # That is what manifests say. This is what the restored data say.
            "shared": ledger.shared(settings.secret("ledger"), (one.revived.ledger for tier, one in restored.items() if has_ledger(tier))),
        }  # fmt: skip
        for tier, found in systems.items():
            remember(settings, tier, found, report, bool(others))
        report_page.publish(settings.directory / "reports", report)
        tell(settings)
    return report


def remember(settings: Settings, tier: str, found: Json, report: Json, others: bool) -> None:
    """What the metrics tell of a drill until the next one."""
    file = settings.set_of(tier).with_suffix(".drill.json")
    state = {**(read(file) or {}), "drill_result": int(not (found["wrong"] or found["lost"] or others))}
    state["drill_time"] = report["time"]
    if state["drill_result"]:
        state.update(drill_success=report["time"], rto=report["seconds"])
        if found["newest"]:
            state["rpo"] = round(report["time"] - found["newest"])
    write(file, json.dumps(state))


def dry_run(settings: Settings, tier: str, one: Restored, scratch: Scratch) -> None:
    """Run the driver's way into the platform against throw-away servers."""
    report = one.report
    report["wrong"] = restore.damage_of(one, "")
    try:
        with timed(report["phases"], "dry run"):
            config = {**settings.tiers[tier], "spares_hosts": bool(settings.backup_hosts)}
            driver = system_of(settings, tier)
            notes = optional(driver, "dry_run", scratch, config, settings.ca_file, one.home, one.revived)
        report.setdefault("notes", []).extend(notes or ())
    except Exception as exc:  # whatever a client raises would end a real restore too
        report["wrong"].append(f"a restore into the platform would fail: {said(exc)}")
    report["seconds"] = round(sum(report["phases"].values()), 1)


def unnoticed(code: str, damage: str, work: t.Callable[[], object]) -> list[str]:
    """A finding, unless the work fails with that code."""
    try:
        work()
    except Failure as exc:
        return [] if exc.code == code else [f"{damage} was taken for {exc}"]
    return [f"{damage} was not noticed"]


def flipped_byte(settings: Settings, tier: str, home: pathlib.Path) -> list[str]:
    """On a small sample, since a copy of the backup would triple the drill's time and space."""
    for name in ("sample", "copy"):
        (home / name).mkdir(parents=True)
    (home / "sample" / "data").write_bytes(os.urandom(2**20))
    copy = Repository(settings, tier, str(home / "copy"))
    copy.add(home / "sample", 0, 0)
    pack = max((home / "copy").glob("*/data/*/*"), key=lambda path: path.stat().st_size)
    data = bytearray(pack.read_bytes())
    data[len(data) // 3] ^= 1
    pack.chmod(0o600)
    pack.write_bytes(data)
    return unnoticed("DAMAGED", "a flipped byte", lambda: copy.restore(copy.snapshots()[0], home / "damaged"))


def self_test(settings: Settings, first: str, restored: t.Mapping[str, Restored]) -> list[str]:
    """A drill that cannot fail proves nothing: cause three kinds of damage. The answer names what was not noticed."""
    home = settings.directory / "self-test"
    shutil.rmtree(home, ignore_errors=True)
    findings = []
    try:
        findings += unnoticed("WRONG_KEY", "a wrong key", Repository(settings, first, settings.repositories[0], key="wrong").snapshots)
        findings += flipped_byte(settings, first, home)
        for tier, one in restored.items():
            manifest = read(one.home / "manifest.json") or {}
            # A set that has just begun has no slice yet.
            if manifest.get("slices"):
                (one.home / manifest["slices"][-1]["file"]).unlink()
                check = functools.partial(system_of(settings, tier).check, one.home, manifest)
                findings += unnoticed("SLICE_MISSING", "a missing slice", check)
    except Exception as exc:  # without a copy to damage nothing was proven, which the report has to tell
        findings.append(f"no copy could be damaged to see that it is noticed: {said(exc)}")
    finally:
        shutil.rmtree(home, ignore_errors=True)
    return findings
