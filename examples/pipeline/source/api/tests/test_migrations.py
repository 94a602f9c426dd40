# SPDX-License-Identifier: GPL-3.0-or-later
"""Steps of the data on a database in memory: once, whoever is killed, and beside the release before. test_stores.py has the same on servers."""

from __future__ import annotations

import asyncio
import datetime
import typing as t

import pytest
from app import insights, migrations
from app.insights import Conditions, Insights
from app.migrations import CONTRACT, EXPAND, MIGRATE, STEPS, Context, Step, runner
from app.migrations.runner import Refused, Release, Runner
from app.mongo import Document
from app.outbox import Outbox
from app.problems import Problem
from fake_mongodb import Database, agree, mongo, replay
from pymongo.errors import AutoReconnect, OperationFailure

NOW = Release("new", 2, 1)
OLD = Release("old", 1, 1)
CONTENT: Document = {"title": "Rain in May", "text": "Wet", "table": None, "tags": []}


def insights_of(database: Database) -> Insights:
    client = mongo(database)
    return Insights(client, Outbox(client))


def runner_of(database: Database, steps: t.Sequence[Step] = STEPS, release: Release = NOW) -> Runner:
    documents = insights_of(database)
    return Runner(Context(documents.mongo, documents), steps, release)


@pytest.fixture
def old_release(monkeypatch: pytest.MonkeyPatch) -> t.Callable[[], t.ContextManager[pytest.MonkeyPatch]]:
    """Within it, insights are written as the release of schema 1 does: a whole document without the field, and a node without the property."""
    revise = insights.revise

    def before(*arguments: t.Any) -> Document:
        document = revise(*arguments)
        del document["title_words"]
        document["pending"][-1]["data"].pop("updated")
        return document

    class Old:
        def __enter__(self) -> pytest.MonkeyPatch:
            monkeypatch.setattr(insights, "revise", before)
            return monkeypatch

        def __exit__(self, *details: object) -> None:
            monkeypatch.setattr(insights, "revise", revise)

    return t.cast(t.Any, Old)


async def titles(documents: Insights, title: str) -> list[str]:
    page, _next = await documents.search(insights.query(None, None, None, None, title), 50)
    return sorted(document["_id"] for document in page)


def test_both_releases_work_before_between_and_after(old_release: t.Any) -> None:
    database = Database()

    async def go() -> None:
        documents = insights_of(database)
        with old_release():
            await documents.put("may", CONTENT)
            await documents.put("june", {**CONTENT, "title": "June", "text": "no rain"})
            await documents.put("gone", CONTENT)
            await documents.delete("gone", Conditions())
        # the new release before anything ran: nothing is missed, though too much is found
        assert await titles(documents, "rain") == ["june", "may"]
        assert await titles(documents, "MAY rain") == ["may"]
        assert [one["name"] for one in (await runner_of(database).run(EXPAND))["ran"]] == ["2-title-index"]
        await documents.put("new", {**CONTENT, "title": "Rain in July"})
        before = {name: t.cast(Document, await documents.get(name)) for name in ("may", "june", "new")}
        with old_release():
            # the old release reads all, and changes what the new one made
            assert sorted(document["_id"] for document in (await documents.search(insights.query("rain", None, None, None), 50))[0]) == ["june", "may", "new"]
            assert (await documents.patch("new", {"text": "x"}, Conditions(match=insights.etag(before["new"]))))["version"] == 2
        assert (await runner_of(database).run(MIGRATE))["ran"] == [{"name": "2-renew-insights", "phase": MIGRATE, "changed": 3}]
        assert await titles(documents, "rain") == ["may", "new"]
        nodes, _links = replay(database)
        for name in ("may", "june"):
            after = t.cast(Document, await documents.get(name))
            assert insights.etag(after) == insights.etag(before[name]), "a client's If-Match still holds"
            assert insights.public(after) == insights.public(before[name])
            assert nodes[name]["updated"] == insights.public(after)["updated"]
        assert (await runner_of(database).run(MIGRATE))["ran"] == []
        # back to the old release, and to the new one again
        assert (await runner_of(database, (), OLD).run(MIGRATE))["ran"] == []
        with old_release():
            await documents.patch("may", {"text": "drier"}, Conditions())
        assert "updated" not in replay(database)[0]["may"]
        assert (await runner_of(database).run(MIGRATE))["ran"] == [{"name": "2-renew-insights", "phase": MIGRATE, "changed": 1}]
        assert "updated" in replay(database)[0]["may"]

    asyncio.run(go())
    agree(database)


def test_contracting_is_asked_for_and_is_the_end_of_the_old_release() -> None:
    database = Database()

    async def go() -> None:
        with pytest.raises(Refused, match="--running"):
            await runner_of(database).run(CONTRACT)
        with pytest.raises(Refused, match="A member runs a release of schema 1"):
            await runner_of(database).run(CONTRACT, [2, 1, 2])
        assert not database.real["migrations"].count_documents({}), "refused before anything is changed"
        await runner_of(database, (), OLD).plan()
        done = await runner_of(database).run(CONTRACT, [2, 2])
        assert (done["data_schema"], [one["phase"] for one in done["ran"]]) == (2, [EXPAND, MIGRATE, CONTRACT])
        for phase in (EXPAND, MIGRATE):
            with pytest.raises(Refused, match=r"schema 1 to 1; the data has 2: .* by release new\. Choose a release of schema 2"):
                await runner_of(database, (), OLD).run(phase)
        assert (await runner_of(database).run(EXPAND))["ran"] == []

    asyncio.run(go())


def test_a_release_without_the_fallback_waits_for_the_contract_step() -> None:
    database, later = Database(), Release("later", 3, 2)

    async def go() -> None:
        await insights_of(database).put("one", CONTENT)
        with pytest.raises(Refused, match=r"schema 2 to 3; the data has 1\. Roll out a release between"):
            await runner_of(database, (), later).run(EXPAND)
        await runner_of(database).run(CONTRACT, [2])
        assert (await runner_of(database, (), later).run(EXPAND))["data_schema"] == 2
        # a first installation has nothing that an older release wrote, today and after the first insight
        new = Database()
        assert (await runner_of(new, (), later).run(EXPAND))["data_schema"] == 2
        await insights_of(new).put("one", CONTENT)
        assert (await runner_of(new, (), later).run(EXPAND))["data_schema"] == 2

    asyncio.run(go())


@pytest.mark.parametrize("when", ["before", "after"])
def test_killed_anywhere_it_is_finished_by_the_next(when: str, old_release: t.Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """Killed at each operation in turn: nothing of the run is executed after that, not even that it failed."""
    monkeypatch.setattr(runner, "LEASE", 0.0)  # whoever is gone is gone at once

    class Killed(BaseException):
        pass

    async def go(index: int) -> bool:
        database = Database()
        with old_release():
            for name in ("a", "b"):
                await insights_of(database).put(name, CONTENT)
        at = len(database.operations) + index
        perform = database.perform

        async def dying(name: str, work: t.Callable[[], t.Any]) -> t.Any:
            if len(database.operations) > at:
                raise Killed
            database.failures = {(at, when): t.cast(t.Any, Killed())}
            return await perform(name, work)

        monkeypatch.setattr(database, "perform", dying)
        killed = False
        try:
            await runner_of(database).run(MIGRATE)
        except Killed:
            killed = True
        monkeypatch.setattr(database, "perform", perform)
        database.up()
        await runner_of(database).run(MIGRATE)
        documents = insights_of(database)
        await documents.sweep()
        assert await titles(documents, "may") == ["a", "b"]
        assert [record["state"] for record in database.real["migrations"].find()] == ["done", "done"]
        assert all("updated" in node for node in replay(database)[0].values())
        agree(database)
        return killed

    index = 0
    while asyncio.run(go(index)):
        index += 1
    assert index > 20


def test_of_two_at_once_one_runs_each_step() -> None:
    database, calls = Database(), list[str]()

    def step(name: str, phase: str) -> Step:
        async def work(_context: Context) -> int:
            calls.append(name)
            await asyncio.sleep(0.05)
            return 1

        return Step(name, 2, phase, work)

    async def go() -> None:
        steps = (step("a", EXPAND), step("b", EXPAND), step("c", MIGRATE))
        answers = await asyncio.gather(*(runner_of(database, steps).run(MIGRATE) for _ in range(4)))
        assert calls == ["a", "b", "c"]
        assert sorted(one["name"] for answer in answers for one in answer["ran"]) == calls

    asyncio.run(go())


def test_a_step_that_was_taken_over_stops(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner, "LEASE", 0.3)
    database, calls = Database(), list[str]()

    async def work(_context: Context) -> int:
        calls.append("begun")
        if len(calls) == 1:
            database.real["migrations"].update_one({}, {"$set": {"holder": "another", "until": datetime.datetime.now(datetime.UTC)}})
            await asyncio.sleep(30)
            calls.append("never")
        return 1

    async def go() -> None:
        assert (await runner_of(database, (Step("a", 2, EXPAND, work),)).run(EXPAND))["ran"]

    asyncio.run(asyncio.wait_for(go(), 20))
    assert calls == ["begun", "begun"]


def test_what_passes_is_tried_again_and_what_does_not_is_written_down() -> None:
    database, errors = Database(), [AutoReconnect("gone"), Problem(500, "x", "The step's own mistake.")]

    async def work(_context: Context) -> int:
        raise errors.pop(0)

    async def go() -> None:
        own = runner_of(database, (Step("a", 2, EXPAND, work),))
        with pytest.raises(Problem, match="own mistake"):
            await own.run(EXPAND)
        (record,) = database.real["migrations"].find()
        assert (record["state"], record["release"]) == ("failed", "new")
        errors.append(OperationFailure("no", 8000))  # type: ignore[arg-type]
        with pytest.raises(OperationFailure):  # at once: nobody waits for a lease of a step that failed
            await asyncio.wait_for(own.run(EXPAND), 5)

    asyncio.run(go())


def test_a_step_that_was_edited_is_said_and_not_run_again() -> None:
    database = Database()

    async def go() -> None:
        await runner_of(database).run(EXPAND)
        database.real["migrations"].update_one({"_id": "2-title-index"}, {"$set": {"checksum": "other"}})
        steps = {step["name"]: step for step in (await runner_of(database).plan())["steps"]}
        assert [(step["edited"], step["due"]) for step in steps.values()] == [(True, False), (False, True), (False, True)]
        assert (await runner_of(database).run(EXPAND))["ran"] == []

    asyncio.run(go())


def test_the_steps_fit_the_numbers() -> None:
    names = [step.name for step in STEPS]
    assert len(set(names)) == len(names)
    assert {step.schema for step in STEPS} == set(range(2, migrations.SCHEMA + 1))
    assert migrations.MIN_SCHEMA <= migrations.SCHEMA
    for schema in range(2, migrations.SCHEMA + 1):
        phases = [migrations.PHASES.index(step.phase) for step in STEPS if step.schema == schema]
        assert phases == sorted(phases)
        assert phases[-1] == migrations.PHASES.index(CONTRACT), "the data's number is that of the last contract step"


def test_a_batch_leaves_the_graph_readable(monkeypatch: pytest.MonkeyPatch) -> None:
    lags = [(2, 2, 80), (0, 2, None), (2, 2, 50)]

    class Graph:
        max_lag = 100

        async def status(self) -> t.Any:
            return lags.pop(0)

    context = Context(t.cast(t.Any, None), t.cast(t.Any, None), t.cast(t.Any, Graph()))
    assert context.batch == 50
    asyncio.run(context.breathe(0))
    assert not lags
    monkeypatch.setattr("app.migrations.step.FOLLOW", 0.1)
    lags += [(0, 2, None)] * 5
    with pytest.raises(Problem, match="No graph member followed"):
        asyncio.run(context.breathe(0))
