# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step is, and what it may use."""

from __future__ import annotations

import asyncio
import dataclasses
import time
import typing as t

from ..graph import Graph
from ..insights import Insights
from ..mongo import Mongo
from ..problems import Unavailable

EXPAND, MIGRATE, CONTRACT = PHASES = ("expand", "migrate", "contract")
BATCH = 50
FOLLOW = 60.0  # seconds that the graph's members have to follow a batch


@dataclasses.dataclass(frozen=True)
class Context:
    mongo: Mongo
    insights: Insights
    graph: Graph | None = None

    @property
    def batch(self) -> int:
        """Insights at a time: a graph member that is NEO4J_MAX_LAG changes behind is not read, so a batch has at most half of that."""
        return BATCH if self.graph is None else max(1, min(BATCH, self.graph.max_lag // 2))

    async def breathe(self, took: float) -> None:
        """After a batch that took so many seconds: leave the servers as long to others, and let the graph follow. Raises Unavailable."""
        await asyncio.sleep(took)
        if self.graph is None:
            return
        deadline = time.monotonic() + FOLLOW
        while time.monotonic() < deadline:
            readable, _members, lag = await self.graph.status()
            if readable and lag is not None and lag <= self.graph.max_lag // 2:
                return
            await asyncio.sleep(0.2)
        raise Unavailable("neo4j", f"No graph member followed within {FOLLOW:g} s.")


@dataclasses.dataclass(frozen=True)
class Step:
    """One change of the data. It needs the steps that stand before it.

    `run` does what is left to do, may be killed at any moment and begin again, and returns how many things it changed. `left` tells whether a step that was
    done has work again: after a rollback the release before writes as it always did.
    """

    name: str
    schema: int
    phase: str
    run: t.Callable[[Context], t.Awaitable[int]]
    left: t.Callable[[Context], t.Awaitable[bool]] | None = None
