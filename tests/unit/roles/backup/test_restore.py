# SPDX-License-Identifier: GPL-3.0-or-later
"""Drills and restores, with a stand-in for the container engine."""

from __future__ import annotations

import contextlib
import datetime
import itertools
import json
import pathlib
import subprocess
import time
import types
import typing as t
from unittest import mock

import pytest
from backup_program import NOW, Failure, aside_at, code, into_place, part, settings_in, snapshots


def driver_with(bring):
    """A test may replace its `bring`."""
    driver = types.SimpleNamespace(bring=bring)
    driver.staged = lambda *_given: contextlib.nullcontext(driver.bring)
    return driver


def test_a_damaged_copy_is_told_of_and_the_next_one_taken(tmp_path: pathlib.Path) -> None:
    class Copy:
        def __init__(self, word: str) -> None:
            self.word = word

        def restore(self, _snapshot: object, target: pathlib.Path) -> None:
            (target / self.word).touch()
            if self.word != "whole":
                raise Failure(self.word, "")

    restore, (one,) = part("backup.restore"), snapshots((10, 20))
    found, problems = restore.fetch([(Copy("DAMAGED"), one), (Copy("whole"), one), (Copy("GONE"), one)], tmp_path / "set")
    assert (found, [path.name for path in (tmp_path / "set").iterdir()]) == (one, ["whole"])
    assert len(problems) == 1 and "DAMAGED" in problems[0]
    assert code(lambda: restore.fetch([(Copy("DAMAGED"), one), (Copy("GONE"), one)], tmp_path / "set")) == "GONE"


@pytest.mark.parametrize(("tier", "reached"), [("mongodb", [15, 35]), ("redis", [25, 35, 50])])
def test_a_moment_out_of_reach_is_known_before_a_recovery(tmp_path, monkeypatch, tier, reached):
    stored, last_writes = snapshots((10, 20), (30, 40))
    copies = [(None, stored)]
    monkeypatch.setattr(part("backup.recovering"), "store_rest", lambda *_arguments: copies.append((None, last_writes)))
    monkeypatch.setattr(part("backup.restore"), "everywhere", lambda _settings, _tier: (copies, []))
    settings = settings_in(tmp_path, tiers={tier: {}})
    for moment in (5, 15, 25, 35, 50):
        problems = part("backup.checks").out_of_reach(settings, [tier], moment)
        assert ("OUT_OF_REACH" in "".join(problems)) == (moment not in reached)


def test_each_repository_has_its_month() -> None:
    first = {part("backup.drill").in_turn(["own", "second", "s3"], datetime.date(2026, month, 1))[0] for month in (11, 12)}
    assert len(first) == 2
    assert part("backup.drill").in_turn(["own", "second"], datetime.date(2026, 12, 1)) == ["own", "second"]
    assert part("backup.drill").in_turn(["own"], datetime.date(2027, 1, 1)) == ["own"]


def test_a_snapshot_that_leads_elsewhere_is_refused(tmp_path: pathlib.Path) -> None:
    """Root reads and writes what it holds: a link would have him write to any file of the backup host."""

    class Forged:
        def restore(self, _snapshot: object, target: pathlib.Path) -> None:
            (target / "dump").mkdir()
            (target / "dump/replay.bson").symlink_to(tmp_path / "authorized_keys")

    assert code(lambda: part("backup.restore").fetch([(Forged(), snapshots((10, 20))[0])], tmp_path / "set")) == "FORGED"


def test_the_newest_backup_is_known_only_where_all_repositories_answer(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore = part("backup.restore")

    class Repository:
        def __init__(self, _settings: object, _tier: str, path: str) -> None:
            self.path = path

        def snapshots(self) -> list[t.Any]:
            if self.path in ("GONE", "NO_REPOSITORY"):
                raise Failure(self.path, "It says nothing.")
            return snapshots((10, 20))

    monkeypatch.setattr(restore, "Repository", Repository)
    for other, strict, expected in (("GONE", True, "UNSURE"), ("GONE", False, ""), ("NO_REPOSITORY", True, "")):
        settings = settings_in(tmp_path, repositories=("here", other))
        assert code(lambda settings=settings, strict=strict: restore.find(settings, "mongodb", None, strict)) == expected


def test_each_repository_that_cannot_be_listed_is_named(tmp_path, monkeypatch):
    restore = part("backup.restore")

    def listed(repository):
        place = repository.where.partition("/")[0]
        if place != "here":
            raise Failure(place, f"Not {place}.")
        return snapshots((10, 20))

    monkeypatch.setattr(restore.Repository, "snapshots", listed)
    with pytest.raises(Failure, match="^REFUSED: .*Not NO_REPOSITORY.*Not REFUSED.*Not WRONG_KEY"):
        restore.find(settings_in(tmp_path, repositories=("NO_REPOSITORY", "REFUSED", "WRONG_KEY")), "redis", None)
    found = restore.find(settings_in(tmp_path, repositories=("here", "REFUSED")), "redis", 30)
    assert len(found.copies) == 1 and "Not REFUSED" in found.unread[0]


@pytest.mark.parametrize(
    ("recovers", "own", "noted"),
    [
        (True, "NO_REPOSITORY", ["second-bucket"]),
        (True, "REFUSED", ["own", "second-bucket"]),
        (False, "NO_REPOSITORY", ["own", "standby", "second-bucket"]),
    ],
)
def test_only_a_recovery_expects_backup_hosts_without_a_repository(tmp_path, monkeypatch, recovers, own, noted):
    restore = part("backup.restore")

    def listed(repository):
        place = repository.where.partition("/")[0]
        if place != "bucket":
            raise Failure(own if place == "own" else "NO_REPOSITORY", place)
        return snapshots((10, 20))

    monkeypatch.setattr(restore.Repository, "snapshots", listed)
    if recovers:
        (tmp_path / "recovery.json").write_text('{"redis": null}')
    places = ("own", "standby", "bucket", "second-bucket")
    found = restore.find(settings_in(tmp_path, repositories=places, backup_hosts=places[:2]), "redis", 30)
    assert [note.split()[-1].rstrip(".") for note in found.unread] == noted


@pytest.mark.parametrize(("other", "expected"), [((2, 4), ["own3", "other4"]), ((2, 4, 6), ["other6"])])
def test_of_backups_that_end_at_the_same_second_the_last_is_taken(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, other: tuple[int, ...], expected: list[str]
) -> None:
    """So they do after MongoDB's clock was ahead. This host's own repository may lack the last one."""
    restore, made = part("backup.restore"), {"own": (1, 3), "other": other}

    class Repository:
        def __init__(self, _settings: object, _tier: str, path: str) -> None:
            self.path = path

        def snapshots(self) -> list[t.Any]:
            return [part("backup_base.order").Snapshot(f"{self.path}{when}", NOW + when, 10, 20) for when in made[self.path]]

    monkeypatch.setattr(restore, "Repository", Repository)
    for moment in (None, 15):
        found = restore.find(settings_in(tmp_path, repositories=tuple(made)), "mongodb", moment)
        assert [snapshot.id for _repository, snapshot in found.copies] == expected


def test_a_restore_that_was_interrupted_is_repeated_from_the_same_backup(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The newest one may by then be a copy of what was half replaced."""
    restore, asked, brought = part("backup.restore"), [], []

    def find(_settings: object, _tier: str, moment: float | None, all_answer: bool) -> t.Any:
        asked.append((moment, all_answer))
        return restore.Found([(None, snapshots((10, 20 if moment is None else moment))[0])])

    def bring(*_given: object) -> None:
        brought.append(None)
        if len(brought) == 1:
            raise KeyboardInterrupt

    monkeypatch.setattr(restore, "find", find)
    monkeypatch.setitem(part("backup.jobs").SYSTEMS, "minio", driver_with(bring))
    bring_back = restore.bring_back
    monkeypatch.setattr(restore, "bring_back", lambda *given: bring_back(*given)._replace(report={"moment": NOW, "wrong": [], "phases": {}}))
    settings = settings_in(tmp_path, tiers={"minio": {}})

    def again() -> None:
        into_place(settings, ["minio"], safety=False)

    with pytest.raises(KeyboardInterrupt):
        again()
    again()
    again()
    assert asked == [(None, True), (20, False), (None, True)]


@pytest.fixture
def placed(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> t.Callable[..., list[str]]:
    """What a restore into place does with MinIO and Redis, in order; whose snapshots all end at 20."""
    restore, done = part("backup.restore"), []

    def find(_settings: object, tier: str, moment: float | None, all_answer: bool) -> t.Any:
        done.append(f"find {tier} {moment or 'newest'}")
        return restore.Found([(None, snapshots((10, 20))[0])])

    def back_up(_settings: object, tier: str) -> t.Any:
        done.append(f"back up {tier}")
        return {"kept": 1}

    def set_aside(_settings, data):
        done.append(f"set aside {' '.join(data)}")
        return aside_at(dict.fromkeys(data, next(copies)))

    copies = itertools.count(101)
    monkeypatch.setattr(restore, "find", find)
    monkeypatch.setattr(part("backup.staging"), "back_up", back_up)
    monkeypatch.setattr(part("backup.replacement"), "set_aside", set_aside)
    monkeypatch.setattr(
        restore,
        "bring_back",
        lambda *_given: restore.Restored(tmp_path, part("backup_base.containers").Revived("", [], []), {"moment": NOW, "wrong": [], "phases": {}}),
    )
    for tier in ("minio", "redis"):
        monkeypatch.setitem(part("backup.jobs").SYSTEMS, tier, driver_with(lambda tier=tier: done.append(f"bring {tier}")))

    def place(tiers: list[str], moment: float | None = None, only: str = "", safety: bool = False, recovers: bool = False) -> list[str]:
        done.clear()
        settings = settings_in(tmp_path, tiers={"minio": {}, "redis": {}})
        into_place(settings, tiers, moment=moment, only=only, safety=safety, recovers=recovers)
        return list(done)

    return place


def test_a_recovery_that_is_repeated_leaves_alone_what_is_back(tmp_path: pathlib.Path, placed: t.Callable[..., list[str]]) -> None:
    """People have written since, which is backed up again. What is still empty is not."""
    file, settings = tmp_path / "recovery.json", settings_in(tmp_path, tiers={"minio": {}, "redis": {}})
    (tmp_path / "sets").mkdir()
    file.write_text('{"minio": null, "redis": null}')
    assert placed(["minio"], recovers=True) == ["find minio newest", "bring minio"]
    assert "disaster_recovery.yml" in part("backup.jobs").back_up(settings, "redis", defers=True)["deferred"]
    assert part("backup.jobs").deferred(settings, "minio") == ""
    assert placed(["minio", "redis"], recovers=True) == ["find redis newest", "bring redis"]
    assert placed(["minio", "redis"], 15, recovers=True) == []
    assert None not in json.loads(file.read_text()).values()
    # Whoever wants it by hand has it all the same.
    assert placed(["redis"]) == ["find redis newest", "bring redis"]


def test_what_a_recovery_has_brought_back_is_restored_from_its_newest_backup(
    tmp_path: pathlib.Path, placed: t.Callable[..., list[str]], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Also within a day, and while another system still waits: there are backups of it again."""

    def fail(*_given: object) -> None:
        raise Failure("FAILED", "It does not answer.")

    with monkeypatch.context() as patched:
        patched.setitem(part("backup.jobs").SYSTEMS, "redis", driver_with(fail))
        assert code(lambda: placed(["minio", "redis"], recovers=True)) == "FAILED"
    assert placed(["minio"]) == ["find minio newest", "bring minio"]
    assert placed(["redis"]) == ["find redis 20", "bring redis"]


def test_a_recovery_whose_end_failed_is_forgotten_once_backups_go_on(tmp_path: pathlib.Path) -> None:
    """It would take the platform for restored after the next loss."""
    file, old = tmp_path / "recovery.json", time.time() - 90000
    for back, stays in (({"minio": old, "redis": None}, True), ({"minio": old, "redis": time.time()}, True), ({"minio": old, "redis": old}, False)):
        file.write_text(json.dumps(back))
        part("backup.beside").tidy(settings_in(tmp_path))
        assert file.exists() == stays


def test_a_copy_of_what_is_replaced_may_reach_to_the_moment_that_was_named(placed: t.Callable[..., list[str]]) -> None:
    assert placed(["redis"], 15, safety=True) == ["back up redis", "find redis 15", "set aside redis", "bring redis"]


@pytest.mark.parametrize(
    ("first_end", "attempts", "undo", "found"),
    [
        pytest.param(KeyboardInterrupt(), "r1 r1", 101, 20, id="it was killed"),
        pytest.param(None, "r1 r1", 101, 20, id="its controller was killed"),
        pytest.param(Failure("NO_ROOM", "Full."), "r1 r1", 102, None, id="it has changed nothing"),
        pytest.param(None, "r1 r2", 102, None, id="another restore"),
    ],
)
def test_a_repeated_restore_has_the_first_undo(placed, tmp_path, monkeypatch, first_end, attempts, undo, found):
    settings, find = settings_in(tmp_path), mock.Mock(wraps=part("backup.restore").find)
    monkeypatch.setattr(part("backup.restore"), "find", find)
    part("backup.jobs").SYSTEMS["redis"].bring = mock.Mock(side_effect=[first_end, None])
    for name in attempts.split():
        with contextlib.suppress(KeyboardInterrupt, Failure):
            report = into_place(settings, ["redis"], name)
    assert (report["redis"]["undo_to"], [call.args[2] for call in find.call_args_list]) == (undo, [None, found])


@pytest.mark.parametrize(
    ("known", "aside", "resumes", "added", "undo"),
    [
        pytest.param([], {"undo": "r3"}, False, "r3", "r3", id="the first attempt"),
        pytest.param(["r2"], {"undo": "r2"}, True, "r3", "r2", id="a repetition"),
        pytest.param([], {"undo": "r2"}, True, "r2", "r2", id="the first attempt has set nothing aside"),
        pytest.param(["r2"], {}, True, "r3", "r2", id="a repetition after format version 5"),
        pytest.param(["r2"], {}, False, "r3", "r3", id="a new rollback by an earlier controller"),
    ],
)
def test_the_name_of_the_aside_point(engine, tmp_path, monkeypatch, known, aside, resumes, added, undo):
    module, point = part("backup.point_return"), {"name": "r1", "apps": ["shop"], "data": {}}
    kept = [*({**point, "name": name, "undo": name, "returned_to": "r1"} for name in known), point]
    monkeypatch.setattr(module.points, "load", lambda _settings: list(kept))
    monkeypatch.setattr(module.points, "add", lambda _settings, new: kept.insert(0, new))
    answer = module.return_to(settings_in(tmp_path), point, {**point, "name": "r3", **aside}, resumes, {})
    assert (kept[0]["name"], answer["undo"]["name"]) == (added, undo)


def test_a_refused_restore_names_the_backup_that_its_safety_copy_has_displaced(placed, monkeypatch):
    def refuse(*_given):
        raise Failure("NOT_THERE", "No such bucket.")

    monkeypatch.setitem(part("backup.jobs").SYSTEMS, "minio", driver_with(refuse))
    with pytest.raises(Failure, match="^NOT_THERE: No such bucket.*restore_to=1970-01-01T00:00:20Z for minio"):
        placed(["minio"], only="typo", safety=True)


def test_a_store_without_a_log_is_backed_up_right_before_it_is_replaced(placed):
    part("backup.jobs").SYSTEMS["redis"].REPLAYS = False
    assert placed(["redis"], 15, safety=True) == ["find redis 15", "set aside redis", "bring redis"]


@pytest.mark.parametrize(("without", "skipped"), [({"volumes"}, ["volumes"]), ({"volumes", "redis"}, []), (set(), [])])
def test_a_recovery_skips_volumes_only_if_the_backups_are_from_before_they_had_any(tmp_path, monkeypatch, without, skipped):
    monkeypatch.setattr(part("backup.recovering"), "never_backed_up", lambda _settings, tier: tier in without)
    assert list(part("backup.recovering").begin(settings_in(tmp_path, tiers={"redis": {}, "volumes": {}}), ["redis", "volumes"])) == skipped


def interrupt(*_given):
    raise KeyboardInterrupt


@pytest.mark.parametrize(
    ("steps", "atomic", "expected"),
    [
        (["load"], False, "newest"),
        (["bring"], True, "newest"),
        (["bring"], False, "20"),
        (["bring", "load"], False, "20"),
    ],
)
def test_only_a_half_replaced_store_is_recovered_from_the_interrupted_restores_backup(placed, monkeypatch, steps, atomic, expected):
    driver = part("backup.jobs").SYSTEMS["redis"]
    driver.BACKS_UP_DURING_RESTORE = atomic
    for step in steps:
        with monkeypatch.context() as patched, pytest.raises(KeyboardInterrupt):
            patched.setattr(*{"load": (part("backup.restore"), "bring_back"), "bring": (driver, "bring")}[step], interrupt)
            placed(["redis"])
    assert placed(["redis"], recovers=True) == [f"find redis {expected}", "bring redis"]


@pytest.mark.parametrize(("record", "expected"), [({"partial": False}, ""), ({"partial": True}, "UNSURE"), ({}, "UNSURE")])
def test_a_recovery_asks_for_a_time_only_if_a_part_may_be_half_replaced(tmp_path, placed, record, expected):
    attempt = {"moment": 10, "time": time.time(), "only": "shop", "named": False, **record}
    (tmp_path / "restoring.json").write_text(json.dumps({"redis": attempt}))
    assert code(lambda: placed(["redis"], recovers=True)) == expected


def test_an_abandoned_restore_of_something_else_leads_no_other_one(tmp_path: pathlib.Path, placed: t.Callable[..., list[str]]) -> None:
    for only, named in (("a:*", False), ("", True)):
        (tmp_path / "restoring.json").write_text(json.dumps({"redis": {"moment": 20, "time": time.time(), "only": only, "named": named}}))
        assert code(lambda: placed(["redis"])) == "UNSURE"
        assert placed(["redis"], 15) == ["find redis 15", "bring redis"]


def test_a_drill_waits_for_a_rollout(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(part("backup.drill"), "rolled_until", lambda _settings, tier: NOW if tier == "redis" else 0)
    monkeypatch.setattr(part("backup.drill"), "time", types.SimpleNamespace(sleep=lambda _seconds: 1 / 0))
    with pytest.raises(ZeroDivisionError):
        part("backup.drill").drill(settings_in(tmp_path), ["mongodb", "redis"], None)


def test_a_drill_restores_a_graph_that_is_no_newer_than_its_outbox(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore, asked = part("backup.restore"), {}
    monkeypatch.setattr(restore, "find", lambda _settings, tier, moment: asked.update({tier: moment}) or restore.Found([()]))
    monkeypatch.setattr(part("backup.drill"), "build_graph", lambda *_arguments: 1 / 0)
    with pytest.raises(ZeroDivisionError):
        part("backup.drill").drill(platform(tmp_path), ["mongodb", "minio", "neo4j"], None)
    assert asked == {"mongodb": None, "minio": None, "neo4j": NOW}
    assert engine.containers == {}


def test_a_drill_without_a_copy_to_damage_or_an_api_has_failed(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """And says so: the result of the month before would stand."""
    restore = part("backup.restore")

    class Silent:
        def __init__(self, *_given: object, **_options: object) -> None: ...

        def snapshots(self) -> t.Any:
            raise Failure("GONE", "It says nothing.")

    def run(*arguments: str, **_options: object) -> str:
        if "no-such-image" in arguments:
            raise Failure("FAILED", "There is no such image.")
        return engine(*arguments)

    found = {"moment": NOW, "newest": NOW, "phases": {}, "seconds": 1, "wrong": [], "lost": []}
    monkeypatch.setattr(part("backup_base.containers"), "docker", run)
    monkeypatch.setattr(part("backup.drill"), "Repository", Silent)
    monkeypatch.setattr(restore, "find", lambda *_given: restore.Found([()]))
    monkeypatch.setattr(restore, "bring_back", lambda *_given: restore.Restored(tmp_path, part("backup_base.containers").Revived("", [], []), dict(found)))
    (tmp_path / "sets").mkdir()
    (tmp_path / "sets/minio.drill.json").write_text('{"drill_result": 1}')
    settings = settings_in(tmp_path, repositories=("own",), tiers={"minio": {}, "api": {"image": "no-such-image"}})
    wrong = " ".join(part("backup.drill").drill(settings, ["minio"], None)["wrong"])
    assert "GONE" in wrong and "There is no such image" in wrong
    assert 'restore_drill_last_result{tier="minio"} 0' in (tmp_path / "backup.prom").read_text()


def test_report_of_a_drill(tmp_path: pathlib.Path) -> None:
    good = {"moment": NOW, "phases": {"fetch": 1.0, "load": 2.5}, "seconds": 3.5, "bytes": 5 << 20, "wrong": [], "lost": []}
    for number, wrong in enumerate([[], ["a.b has 1 documents,\n2 were <dumped>"]]):
        report = {"time": NOW + number, "seconds": 4.0 + number, "systems": {"mongodb": {**good, "wrong": wrong}}, "wrong": wrong}
        part("backup.report").publish(tmp_path, report)
    assert r"| a.b has 1 documents, 2 were \<dumped> |" in (tmp_path / "latest.md").read_text()
    page = (tmp_path / "index.html").read_text()
    assert "2 were &lt;dumped&gt;" in page and "in 2 drills" in page and "http" not in page


class Engine:
    """The container engine, as far as throw-away servers ask for it: containers by name with their network, and networks."""

    def __init__(self) -> None:
        self.containers: dict[str, str] = {}
        self.networks: set[str] = set()

    def __call__(self, *arguments: str, **_options: object) -> str:
        given = dict(argument.partition("=")[::2] for argument in arguments if argument.startswith("--") and not argument.startswith("--filter"))
        filtered = next((argument.split("=")[-1].strip("^$") for argument in arguments if argument.startswith("--filter")), "")
        match arguments[:2]:
            case ("network", "create"):
                self.networks.add(arguments[-1])
            case ("network", "ls"):
                return "\n".join(self.networks & {filtered})
            case ("network", "rm"):
                assert arguments[-1] not in self.containers.values()
                self.networks.remove(arguments[-1])
            case ("ps", _):
                return "\n".join(name for name, network in self.containers.items() if network == filtered)
            case ("rm", _):
                self.containers = {name: network for name, network in self.containers.items() if name not in arguments}
            case ("run", _):
                self.containers[given["--name"]] = given["--network"]
            case ("inspect", name):
                return json.dumps([{"NetworkSettings": {"Networks": {self.containers[name]: {"IPAddress": "192.0.2.9"}}}}])
        return ""


@pytest.fixture
def engine(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> Engine:
    """An engine, and a restore of one server a system; that of Redis cannot be read."""
    found, restore = Engine(), part("backup.restore")

    def bring_back(_settings: object, tier: str, _copies: object, _moment: object, scratch: t.Any) -> t.Any:
        address = scratch.start(tier, "image")
        if tier == "redis":
            raise Failure("TRUNCATED", "")
        return restore.Restored(tmp_path, part("backup_base.containers").Revived(address, [], []), {"moment": NOW, "wrong": []})

    monkeypatch.setattr(part("backup_base.containers"), "docker", found)
    monkeypatch.setattr(restore, "bring_back", bring_back)
    monkeypatch.setattr(restore, "find", lambda *_arguments: restore.Found([]))
    monkeypatch.setattr(part("backup.beside"), "KEY", tmp_path / "key")
    monkeypatch.setattr(part("backup.beside").subprocess, "run", lambda command, **_options: subprocess.CompletedProcess(command, 0, b"", b""))
    return found


def platform(directory: pathlib.Path) -> t.Any:
    return part("backup_base.settings").Settings("p", directory, directory, "", (), "", "", "", {}, {}, {})


def test_servers_restored_beside_stay_until_they_are_ended_whatever_a_drill_does(engine: Engine, tmp_path: pathlib.Path) -> None:
    answer = part("backup.beside").beside(platform(tmp_path), ["mongodb", "minio"], None, 8)
    stay = dict(engine.containers)
    assert len(stay) == 2 and "192.0.2.9" in answer["minio"]["reached"]
    assert (tmp_path / "key").read_text() not in json.dumps(answer)
    with part("backup_base.containers").Scratch(tmp_path / "another") as drill:
        drill.start("mongodb", "image")
        assert len(engine.containers) == 3
    assert engine.containers == stay
    part("backup.beside").end(platform(tmp_path))
    assert (engine.containers, engine.networks, (tmp_path / "key").exists()) == ({}, set(), False)


@pytest.mark.parametrize(
    ("tier", "asks"), [("mongodb", "--keyFile=/key"), ("minio", "--env=MINIO_ROOT_PASSWORD_FILE=/key"), ("redis", "redis-server image /set/redis.conf")]
)
def test_a_restored_server_asks_for_a_password_from_its_start(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, tier: str, asks: str) -> None:
    """Any account of the backup host reaches it, and can read commands."""
    containers, commands = part("backup_base.containers"), []

    def run(*arguments: str, **_options: object) -> str:
        commands.append(" ".join(arguments))
        if arguments[0] == "run":
            raise Failure("FAILED", "It is enough to have seen this.")
        return ""

    monkeypatch.setattr(containers, "docker", run)
    monkeypatch.setattr(part("redis.backup"), "examine", lambda *_given: 0)
    key = tmp_path / "key"
    with containers.Scratch(key) as scratch:
        assert code(lambda: part(f"{tier}.backup").revive(scratch, {"image": "image"}, tmp_path, {}, None)) == "FAILED"
        assert asks in commands[-1] and f"--volume={key}:/key:ro" in commands[-1]
        assert scratch.password not in " ".join(commands)
        assert (key.read_text(), key.stat().st_mode & 0o077) == (scratch.password, 0)
        if tier == "redis":
            assert (tmp_path / "redis.conf").read_text() == f"requirepass {scratch.password}\ndatabases 1000\n"
    assert not key.exists()


def test_nothing_stays_of_a_restore_beside_that_failed(engine: Engine, tmp_path: pathlib.Path) -> None:
    assert code(lambda: part("backup.beside").beside(platform(tmp_path), ["minio", "redis"], None, 8)) == "TRUNCATED"
    assert (engine.containers, engine.networks) == ({}, set())


def test_nothing_is_restored_beside_that_no_timer_would_end(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(part("backup.beside").subprocess, "run", lambda command, **_options: subprocess.CompletedProcess(command, 1, "", "no bus"))
    assert code(lambda: part("backup.beside").beside(platform(tmp_path), ["minio"], None, 8)) == "FAILED"
    assert engine.containers == {}
