# SPDX-License-Identifier: GPL-3.0-or-later
"""python3 -m app.migrations plan | expand | migrate | contract | release: a line of JSON, whose `msg` is for a person.

`release` asks no server: it tells the numbers of this release. Status: 0 good, 1 a server is away or a step failed (run it again, it goes on), 2 a wrong
environment, 3 refused, nothing was changed.
"""

from __future__ import annotations

import argparse
import asyncio
import json
import os
import sys
import typing as t

from common.environment import Reader
from pymongo.errors import PyMongoError

from .. import __version__, log_setup
from ..graph import Graph
from ..insights import Insights
from ..mongo import Document, Mongo
from ..outbox import Outbox
from ..problems import Problem
from ..settings import GraphSettings, MongoSettings, load_stores
from . import MIN_SCHEMA, PHASES, SCHEMA, STEPS, Context
from .runner import Refused, Release, Runner


async def answer(phase: str, mongodb: MongoSettings, graph_settings: GraphSettings | None, release: Release, running: t.Sequence[int]) -> Document:
    mongo = Mongo(mongodb)
    box = Outbox(mongo)
    graph = Graph(graph_settings, box) if graph_settings else None
    try:
        runner = Runner(Context(mongo, Insights(mongo, box), graph), STEPS, release)
        return await (runner.plan() if phase == "plan" else runner.run(phase, running))
    finally:
        if graph:
            await graph.close()
        await mongo.close()


def describe(found: Document) -> str:
    if "steps" in found:
        due = [f"{step['name']} ({step['phase']})" for step in found["steps"] if step["due"]]
        edited = [step["name"] for step in found["steps"] if step["edited"]]
        text = f"The data has schema {found['data_schema']}. Due: {', '.join(due) or 'nothing'}."
        return text + (f" Changed since they were run, and not run again: {', '.join(edited)}." if edited else "")
    return "; ".join(f"{step['name']}: {step['changed']} changed" for step in found["ran"]) or "Nothing was due."


def main(arguments: t.Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m app.migrations", description="Bring the platform's data along with the app.")
    parser.add_argument("phase", choices=("plan", *PHASES, "release"))
    parser.add_argument("--running", type=int, nargs="+", default=[], metavar="SCHEMA", help="for contract: schemas of the releases that all members run")
    parser.add_argument("--of", type=int, metavar="SCHEMA", help="for plan: answer for an older release of this schema, which cannot be asked itself")
    options = parser.parse_args(arguments)
    if options.of is not None and options.phase != "plan":
        parser.error("--of belongs to plan")
    env = Reader(os.environ)
    release = Release(env.text("API_VERSION", __version__), SCHEMA, MIN_SCHEMA) if options.of is None else Release("", options.of, 1)
    found: Document = {"phase": options.phase, **release.numbers(), "ran": []}

    def end(status: int, text: str) -> int:
        print(json.dumps({**found, "msg": text}))
        return status

    if options.phase == "release":
        return end(0, f"Schema {SCHEMA}; works with data of schema {MIN_SCHEMA} to {SCHEMA}.")
    mongodb, graph = load_stores(env)
    log_setup.configure(env.choice("LOG_LEVEL", "info", ("debug", "info", "warning", "error")), sys.stderr)
    if env.findings:
        return end(2, "; ".join(env.findings))
    if mongodb is None:
        return end(0, "There is no MongoDB, so there is nothing to migrate.")
    try:
        found |= asyncio.run(answer(options.phase, mongodb, graph, release, options.running))
    except Refused as exc:
        return end(3, str(exc))
    except Problem as exc:
        return end(1, f"{exc.detail} Run it again: it goes on where it was.")
    except PyMongoError as exc:
        return end(1, f"MongoDB: {type(exc).__name__}: {str(exc)[:200]}. Run it again: it goes on where it was.")
    return end(0, describe(found))


if __name__ == "__main__":
    sys.exit(main())
