# SPDX-License-Identifier: GPL-3.0-or-later
"""Each step once for the platform, whoever runs it and whatever is killed meanwhile.

Collection `migrations`, a record a step: {_id: name, schema, phase, state: running | done | failed, begun, ended, release, checksum, changed, holder,
until}. Whoever runs a step holds it until `until` and renews that; when he is gone, the next one goes on after that time. `checksum` is that of the step's
source: a step that was done and changed since is not run again, but said.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import datetime
import hashlib
import inspect
import logging
import typing as t
import uuid

from pymongo.errors import DuplicateKeyError, PyMongoError

from .. import schema
from ..mongo import Document, Mongo, passes
from ..problems import Problem, Unavailable
from .step import CONTRACT, PHASES, Context, Step

log = logging.getLogger("app.migrations")

COLLECTION = "migrations"
LEASE = 60.0  # seconds; much more than clocks of hosts may differ
PATIENCE = 45.0  # seconds that an outage may take, which is more than an election does; less than LEASE
TRIES = 5
DONE, RUNNING, FAILED = "done", "running", "failed"


class Refused(Exception):
    """This release and the data do not fit; nothing was changed. The text is for the user."""


class Lost(Exception):
    """Somebody else holds the step now."""


@dataclasses.dataclass(frozen=True)
class Release:
    """`schema` is the number that it writes and the highest that it works with."""

    name: str
    schema: int
    min_schema: int

    def numbers(self) -> Document:
        return {"release": self.name, "schema": self.schema, "min_schema": self.min_schema, "max_schema": self.schema}


def checksum(step: Step) -> str:
    return hashlib.sha256(inspect.getsource(step.run).encode()).hexdigest()[:16]


class Runner:
    def __init__(self, context: Context, steps: t.Sequence[Step], release: Release) -> None:
        self.context, self.steps, self.release = context, steps, release
        self.mongo: Mongo = context.mongo
        self.records = self.mongo.collection(COLLECTION)
        self.holder = uuid.uuid4().hex

    async def known(self) -> dict[str, Document]:
        """All records by name, those of other releases included."""
        found = await self.mongo.run(lambda: self.records.find({}).to_list(), PATIENCE)
        return {record["_id"]: record for record in found}

    async def check(self) -> int:
        """The data's number. Raises Refused where this release cannot work with it."""
        records = await self.known()
        contracted = [record for record in records.values() if record["phase"] == CONTRACT]
        # what a contract step began to take away is missed already, and what it has not ended may still be there
        begun = max((record["schema"] for record in contracted), default=1)
        done = max((record["schema"] for record in contracted if record["state"] == DONE), default=1)
        if not records and self.release.min_schema > 1 and await self._empty():
            return self.release.min_schema
        wants = f"This release works with data of schema {self.release.min_schema} to {self.release.schema}"
        if begun > self.release.schema:
            record = max(contracted, key=lambda one: int(one["schema"]))
            raise Refused(
                f"{wants}; the data has {begun}: what older releases need was taken away on {record['begun']:%Y-%m-%d %H:%M} UTC "
                f"by release {record['release']}. Choose a release of schema {begun} or later, or restore a backup from before that time."
            )
        if done < self.release.min_schema:
            raise Refused(
                f"{wants}; the data has {done}. Roll out a release between them first, one of schema {self.release.min_schema} that accepts {done}, "
                "then run playbooks/contract.yml, then this release."
            )
        return done

    async def _empty(self) -> bool:
        """Whether this is a first installation, which has nothing that older releases wrote."""
        for name in (schema.INSIGHTS, schema.OUTBOX):
            if await self.mongo.run(lambda name=name: self.mongo.collection(name).find_one({}), PATIENCE):  # type: ignore[misc]
                return False
        return True

    async def due(self, step: Step) -> bool:
        record = (await self.known()).get(step.name)
        return record is None or record["state"] != DONE or (step.left is not None and await step.left(self.context))

    async def plan(self) -> Document:
        number, records = await self.check(), await self.known()
        steps = []
        for step in self.steps:
            record = records.get(step.name, {})
            steps.append(
                {
                    "name": step.name, "schema": step.schema, "phase": step.phase, "state": record.get("state"), "due": await self.due(step),
                    "begun": _text(record.get("begun")), "ended": _text(record.get("ended")), "release": record.get("release"),
                    "edited": record.get("state") == DONE and record.get("checksum") != checksum(step),
                }
            )  # fmt: skip
        return {"data_schema": number, "steps": steps}

    async def run(self, phase: str, running: t.Sequence[int] = ()) -> Document:
        """Run what is due up to and with `phase`. Raises Refused, Problem, PyMongoError.

        `running`: schemas of the releases that the members run, needed to contract.
        """
        number = await self.check()
        if number > 1 and not await self.known():
            await self._write_down_first(number)
        steps = [step for step in self.steps if PHASES.index(step.phase) <= PHASES.index(phase)]
        if phase == CONTRACT:
            self._demand(running)
        ran = []
        for step in steps:
            changed = await self.once(step)
            if changed is not None:
                ran.append({"name": step.name, "phase": step.phase, "changed": changed})
        return {"data_schema": await self.check(), "ran": ran}

    def _demand(self, running: t.Sequence[int]) -> None:
        if not running:
            raise Refused("To contract, say by --running which schemas the members' releases have; playbooks/contract.yml asks them.")
        if min(running) < self.release.schema:
            raise Refused(
                f"A member runs a release of schema {min(running)}, which needs what would be taken away for schema {self.release.schema}. "
                "Bring all members to one release first."
            )

    async def _write_down_first(self, number: int) -> None:
        now = _now()
        record = {"_id": "first", "schema": number, "phase": CONTRACT, "state": DONE, "begun": now, "ended": now, "release": self.release.name, "until": now}
        with contextlib.suppress(DuplicateKeyError):
            await self.mongo.run(lambda: self.records.insert_one(dict(record)), PATIENCE)

    async def once(self, step: Step) -> int | None:
        """What the step changed; None where it was not due, or another ran it meanwhile."""
        waiting = False
        while await self.due(step):
            if await self.claim(step):
                log.info("%s begins", step.name)
                with contextlib.suppress(Lost):
                    return await self._held(step)
            if not waiting:
                log.info("%s is run by another; waiting for its end", step.name)
                waiting = True
            await asyncio.sleep(1)
        return None

    async def claim(self, step: Step) -> bool:
        """Whether the step is ours, and nobody ran it since we looked."""
        seen = (await self.known()).get(step.name)
        now = _now()
        claim = {
            "schema": step.schema, "phase": step.phase, "state": RUNNING, "begun": now, "ended": None, "release": self.release.name, "checksum": checksum(step),
            "changed": None, "holder": self.holder, "until": _later(now),
        }  # fmt: skip
        if seen is None:
            try:
                await self.mongo.run(lambda: self.records.insert_one({"_id": step.name, **claim}), PATIENCE)
            except DuplicateKeyError:  # another's, or our own whose answer was lost
                seen = (await self.known()).get(step.name)
                return seen is not None and seen["holder"] == self.holder
            return True
        if seen["until"] > now:
            return False
        same = {"_id": step.name, "begun": seen["begun"], "until": seen["until"]}
        await self.mongo.run(lambda: self.records.update_one(same, {"$set": claim}), PATIENCE)
        # asked anew, as the answer of a write that was repeated does not tell
        return bool((await self.known())[step.name]["holder"] == self.holder)

    async def _held(self, step: Step) -> int:
        """Run a step that is ours, and write down how it ended. Raises Lost, and what the step raises."""
        work = asyncio.ensure_future(self._tries(step))
        renewal = asyncio.ensure_future(self._renew(step))
        try:
            await asyncio.wait((work, renewal), return_when=asyncio.FIRST_COMPLETED)
            if not work.done():
                renewal.result()  # raises
            changed = work.result()
        except Lost:
            raise
        except BaseException:
            with contextlib.suppress(Problem, PyMongoError, Lost):
                await self._set(step, state=FAILED, ended=_now(), until=_now())
            raise
        finally:
            for task in (work, renewal):
                task.cancel()
            await asyncio.gather(work, renewal, return_exceptions=True)
        await self._set(step, state=DONE, ended=_now(), until=_now(), changed=changed)
        log.info("%s is done, changed: %d", step.name, changed)
        return changed

    async def _tries(self, step: Step) -> int:
        for number in range(1, TRIES + 1):
            try:
                return await step.run(self.context)
            except (PyMongoError, Unavailable) as exc:
                if number == TRIES or (isinstance(exc, PyMongoError) and not passes(exc)):
                    raise
                log.warning("%s: %s; trying again", step.name, type(exc).__name__)
                await self.mongo.run(self.mongo.ping, PATIENCE)
        raise AssertionError

    async def _renew(self, step: Step) -> t.NoReturn:
        while True:
            await asyncio.sleep(LEASE / 6)
            await self._set(step, until=_later(_now()))

    async def _set(self, step: Step, **fields: t.Any) -> None:
        ours = {"_id": step.name, "holder": self.holder}
        result = await self.mongo.run(lambda: self.records.update_one(ours, {"$set": fields}), PATIENCE)
        if not result.matched_count:
            raise Lost


def _now() -> datetime.datetime:
    now = datetime.datetime.now(datetime.UTC)
    return now.replace(microsecond=now.microsecond // 1000 * 1000)  # what MongoDB keeps


def _later(now: datetime.datetime) -> datetime.datetime:
    return now + datetime.timedelta(seconds=LEASE)


def _text(moment: datetime.datetime | None) -> str | None:
    return moment.isoformat(timespec="seconds") if moment else None
