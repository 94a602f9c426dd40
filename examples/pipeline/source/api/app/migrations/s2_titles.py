# SPDX-License-Identifier: GPL-3.0-or-later
"""Schema 2: insights are found by the words of their title, and the graph tells when an insight was last changed.

MongoDB: the field `title_words` with an index. Neo4j: the property `updated`, which comes as every change of the graph does, as a record of the outbox, so that
a member that is built anew has it too. The release before leaves both out of what it writes, and applies records that have them.
"""

from __future__ import annotations

import time

import pymongo

from .. import schema
from .step import CONTRACT, EXPAND, MIGRATE, Context, Step

INDEX = pymongo.IndexModel([("title_words", pymongo.ASCENDING), ("created", pymongo.DESCENDING), ("_id", pymongo.DESCENDING)], name="by_title")


async def index(context: Context) -> int:
    # Not by Mongo.run, whose tries end after seconds: of many insights it takes minutes. A majority has to have built it, not a member that is down.
    await context.mongo.collection(schema.INSIGHTS).create_indexes([INDEX], commitQuorum="majority")
    return 1


async def index_missing(context: Context) -> bool:
    return INDEX.document["name"] not in await context.mongo.run(context.mongo.collection(schema.INSIGHTS).index_information)


async def renew(context: Context) -> int:
    count = 0
    while True:
        began = time.monotonic()
        found = await context.insights.outdated(context.batch)
        for identifier in found:
            await context.insights.renew(identifier)
        if not found:
            return count
        count += len(found)
        await context.breathe(time.monotonic() - began)


async def outdated(context: Context) -> bool:
    return bool(await context.insights.outdated(1))


async def close(_context: Context) -> int:
    """Takes nothing away itself: once it is done no release that leaves the field out can come back, and the next one may search without a fallback."""
    return 0


STEPS = (
    Step("2-title-index", 2, EXPAND, index, index_missing),
    Step("2-renew-insights", 2, MIGRATE, renew, outdated),
    Step("2-close", 2, CONTRACT, close),
)
