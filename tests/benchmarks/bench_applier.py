#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how fast an empty graph member is built from the outbox, and how soon a single new record is in it.

    tests/benchmarks/bench_applier.py [RECORDS]     20000 by default

Servers are processes on loopback: Neo4j Community as the apps' tests start it, and one member of MongoDB.
Prints Markdown. Processor seconds are those of Neo4j and the applier: on a machine with other work they tell
more than the clock.
"""

from __future__ import annotations

import asyncio
import itertools
import os
import pathlib
import random
import statistics
import sys
import tempfile
import time
import typing as t

REPO = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(REPO / name) for name in ("examples/pipeline/source", "examples/pipeline/source/api", "tests/standins")]

from app import applier, outbox  # type: ignore[import-not-found]  # noqa: E402 - found by the path above
from app.mongo import Mongo  # type: ignore[import-not-found]  # noqa: E402
from app.neo4j_client import FAILURES, drivers  # type: ignore[import-not-found]  # noqa: E402
from app.settings import GraphSettings, MongoSettings  # type: ignore[import-not-found]  # noqa: E402
from mongodb_servers import ROOT_PASSWORD, Cluster  # noqa: E402
from servers import NEO4J_PASSWORD, Certificates, Neo4jServer  # type: ignore[import-not-found]  # noqa: E402

RECORDS = int(sys.argv[1]) if len(sys.argv) > 1 else 20_000
SINGLE = 50
applier.ANSWER = applier.TRANSACTION = 300.0  # a cold server on a busy machine is measured, too

Record = dict[str, t.Any]


def history(dice: random.Random) -> t.Iterator[Record]:
    """Records as clients cause them, one kind after the other by chance: most put or link insights, few remove any."""
    count = 0
    for number in itertools.count(1):
        data: Record
        kind = dice.choices(("new", "change", "link", "unlink", "remove"), (35, 25, 30, 5, 5))[0] if count > 10 else "new"
        one, two = (f"insight-{dice.randrange(max(count, 1))}" for _number in range(2))
        if kind in ("link", "unlink"):
            op, data = outbox.PUT_LINK if kind == "link" else outbox.REMOVE_LINK, {"source": one, "target": two, "kind": "like"}
        elif kind == "remove":
            op, data = outbox.REMOVE_INSIGHT, {"id": one}
        else:
            if kind == "new":
                count, one = count + 1, f"insight-{count}"
            text = {"title": f"Title {number}", "table": "weather", "tags": ["month", "extreme"], "updated": "2026-01-02T03:04:05.678Z"}
            op, data = outbox.PUT_INSIGHT, {"version": number, "id": one, **text}
        yield {"_id": number, **outbox.change(f"change-{number:026}", op, **data)}


def processor(pid: int) -> float:
    """Seconds that a process and this one have computed."""
    ticks = pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="utf-8").rpartition(")")[2].split()[11:13]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") + time.process_time()


async def measure(mongodb: MongoSettings, neo4j: GraphSettings, pid: int) -> None:
    mongo, ((_name, driver),) = Mongo(mongodb), drivers(neo4j)
    records, source = mongo.collection("outbox"), history(random.Random(1))
    member = applier.Applier(outbox.Outbox(mongo), driver)
    try:
        for _number in range(0, RECORDS, 1000):
            await records.insert_many(list(itertools.islice(source, 1000)))
        while True:
            try:  # Bolt listens a moment before the database is there
                await applier.reached(driver)
                break
            except FAILURES:
                await asyncio.sleep(0.2)
        began, used = time.monotonic(), processor(pid)
        while await member.step():
            pass
        seconds, used = time.monotonic() - began, processor(pid) - used
        assert member.position.number >= RECORDS
        single = []
        task = asyncio.create_task(member.run())
        for record in itertools.islice(source, SINGLE):
            await records.insert_one(record)
            began = time.monotonic()
            while member.position is None or member.position.number < record["_id"]:
                await asyncio.sleep(0.002)
            single.append(time.monotonic() - began)
        member.stop.set()
        await task
    finally:
        await driver.close()
        await mongo.close()
    print("| records | seconds | records a second | processor seconds | one new record, median, s | slowest, s |\n|--:|--:|--:|--:|--:|--:|")
    print(f"| {RECORDS} | {seconds:.1f} | {RECORDS / seconds:.0f} | {used:.1f} | {statistics.median(single):.3f} | {max(single):.3f} |")


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        authority = Certificates(folder)
        server, cluster = Neo4jServer(folder / "graph", authority), Cluster(folder, 1)
        try:
            server.start()
            cluster.start()
            cluster.initiate()
            server.wait()
            mongodb = MongoSettings(f"mongodb://{cluster.uri()}/?replicaSet=rs0", "root", ROOT_PASSWORD, str(cluster.authority.file), "platform")
            asyncio.run(measure(mongodb, GraphSettings((server.uri,), "neo4j", NEO4J_PASSWORD, authority.authority, "community", 0), server.process.pid))
        finally:
            server.kill()
            cluster.close()


if __name__ == "__main__":
    main()
