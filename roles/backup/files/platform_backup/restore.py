# SPDX-License-Identifier: GPL-3.0-or-later
"""The way back, the same for a drill and for the real thing: snapshot, directory, throw-away servers, comparison, and only then into the platform."""

from __future__ import annotations

import contextlib
import datetime
import json
import pathlib
import shutil
import subprocess
import time
import typing as t
import urllib.request

from . import ledger, minio, mongodb, neo4j
from . import report as report_page
from .containers import Revived, Scratch, answers, wait
from .jobs import back_up, has_ledger, recovery, rolled_until, said, source_of, system_of, tell
from .repository import Repository, Snapshot, choose, iso
from .settings import Failure, Json, Settings, locked, read, size, write

WITHOUT = "Where it is lost anyway, do without: -e restore_safety_copy=false, or --no-safety-copy."
STAYING = "restored-beside"  # the network of the servers that stay, and the timer that ends them
REPEATED = 86400.0  # seconds for which a restore that was interrupted is taken up where somebody asks for the newest backup
KEY = pathlib.Path("/run") / STAYING  # their password: in memory, and gone with the next start of the host, as they are


class Restored(t.NamedTuple):
    """A system that was brought back beside the platform, and what is to be said of it."""

    home: pathlib.Path
    revived: Revived
    report: Json


@contextlib.contextmanager
def timed(phases: dict[str, float], name: str) -> t.Iterator[None]:
    began = time.monotonic()
    yield
    phases[name] = round(time.monotonic() - began, 1)


@contextlib.contextmanager
def room(settings: Settings) -> t.Iterator[None]:
    """Where restored sets lie while somebody works on them: as many bytes as all data have, which nothing may leave there."""
    try:
        yield
    finally:
        shutil.rmtree(settings.directory / "restored", ignore_errors=True)


def scratch_in(settings: Settings) -> Scratch:
    """The throw-away servers of a drill or a restore. Their key lies beside the data: a drill's service may write nowhere else."""
    return Scratch(settings.directory / "restored" / "key")


def tidy(settings: Settings) -> None:
    """Remove what a drill or a restore has left that was killed."""
    with locked(settings.directory / "restore.lock"):
        left = [folder for folder in (settings.directory / "restored", settings.directory / "self-test") if folder.exists()]
        if left:
            scratch_in(settings).remove()
        for folder in left:
            shutil.rmtree(folder, ignore_errors=True)
        # Of a recovery that failed once all data were back, as over the graph. This runs where backups go on again, and the next loss is another one.
        back = recovery(settings).values()
        if back and None not in back and max(back) < time.time() - REPEATED:
            (settings.directory / "recovery.json").unlink()


Copies = list[tuple[Repository, Snapshot]]


def everywhere(settings: Settings, tier: str) -> tuple[Copies, list[Failure]]:
    """All snapshots of the system, and what is wrong with repositories that do not tell theirs. Raises Failure where none tells any."""
    copies: Copies = []
    problems = []
    for path in settings.repositories:
        repository = Repository(settings, tier, path)
        try:
            copies += [(repository, snapshot) for snapshot in repository.snapshots()]
        except Failure as exc:
            problems.append(exc)
    if problems and not copies:
        raise problems[0]
    return copies, problems


def find(settings: Settings, tier: str, moment: float | None, all_answer: bool = False) -> Copies:
    """The system's newest snapshot, or the one by which it comes to the given moment, in each repository that has it. This host's own is the first.

    Where it is the newest of all that is wanted, all repositories have to answer: one that is silent may have a newer one. Raises Failure.
    """
    copies, problems = everywhere(settings, tier)
    silent = [problem for problem in problems if problem.code != "NO_REPOSITORY"]
    if silent and all_answer:
        newest = iso(max(snapshot.end for _repository, snapshot in copies))
        raise Failure(
            "UNSURE", f"{silent[0]} There may be a newer backup of {tier} than {newest}. Bring the repository back, or restore {tier} by itself to that time."
        )
    chosen = choose([snapshot for _repository, snapshot in copies], moment, system_of(settings, tier).REPLAYS)
    alike = [(repository, snapshot) for repository, snapshot in copies if (snapshot.begin, snapshot.end) == (chosen.begin, chosen.end)]
    # After MongoDB's clock was ahead, all backups end at the same second until it is that late. Copies of the last one are younger than the one before it.
    source = next(repository for repository, snapshot in alike if snapshot is chosen)
    before = max((snapshot.time for repository, snapshot in alike if repository is source and snapshot.time < chosen.time), default=0.0)
    return [(repository, snapshot) for repository, snapshot in alike if snapshot.time > before]


def in_turn(copies: Copies, today: datetime.date) -> Copies:
    """Another repository's copy first each month, so that drills prove all of them."""
    first = (today.year * 12 + today.month) % len(copies)
    return copies[first:] + copies[:first]


def fetch(copies: Copies, home: pathlib.Path) -> tuple[Snapshot, list[str]]:
    """Restore the first copy that is whole into a new directory; also says what is wrong with those before it. Raises Failure where none is whole."""
    (repository, snapshot), *others = copies
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir(parents=True, mode=0o700)
    try:
        repository.restore(snapshot, home)
        # Whoever may add a snapshot could lead what reads and writes here to any other file of this host.
        strange = next((path for path in home.rglob("*") if path.is_symlink() or not (path.is_file() or path.is_dir())), None)
        if strange:
            raise Failure("FORGED", f"Snapshot {snapshot.id[:8]} has {strange.relative_to(home)}, which is neither a file nor a directory.")
    except Failure as exc:
        if not others:
            raise
        found, problems = fetch(others, home)
        return found, [f"a copy cannot be used: {exc}", *problems]
    return snapshot, []


def bring_back(settings: Settings, tier: str, copies: Copies, moment: float | None, scratch: Scratch) -> Restored:
    """Restore one system into a throw-away server and compare it with its manifest and the ledger."""
    system, home = system_of(settings, tier), settings.directory / "restored" / tier
    phases: dict[str, float] = {}
    with timed(phases, "fetch"):
        snapshot, damaged = fetch(copies, home)
        manifest = read(home / "manifest.json")
        if manifest is None:
            raise Failure("TRUNCATED", f"Snapshot {snapshot.id[:8]} of {tier} has no manifest.")
    with timed(phases, "check"):
        system.check(home, manifest)
    # Where nothing is replayed, the snapshot's own moment is the one.
    until = min(moment, manifest["to"]) if moment is not None else manifest["to"]
    with timed(phases, "load"):
        revived = system.revive(scratch, settings.tiers[tier], home, manifest, moment if moment is not None and moment <= manifest["to"] else None)
    numbers = ledger.numbers(settings.secret("ledger"), revived.ledger)
    report = {
        "snapshot": snapshot.id[:8], "moment": until, "phases": phases, "seconds": round(sum(phases.values()), 1), "wrong": revived.wrong,
        # What a drill complains of, and no restore has to stop for.
        "lost": damaged + (ledger.findings(manifest["ledger"], numbers, until) if has_ledger(tier) else []),
        "newest": numbers[-1] * 60 if numbers else None if has_ledger(tier) else until, "bytes": size(home), "notes": list(revived.notes),
    }  # fmt: skip
    return Restored(home, revived, report)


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
        variables += mongodb.options_for_api(restored["mongodb"].revived.address, settings.tiers["mongodb"]["database"])
    try:
        address = scratch.start("api", settings.tiers["api"]["image"], options=[*variables, *graph.options, "--tmpfs=/tmp:mode=1777", "--memory=1g"])
        url = f"http://{address}:8000"
        wait("the released API is ready on what was restored", lambda: answers(f"{url}/ready"))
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
    request = urllib.request.Request(url, json.dumps(body).encode() if body else None, headers)
    with urllib.request.urlopen(request, timeout=20) as answer:
        return t.cast(Json, json.load(answer))


def drill(settings: Settings, tiers: t.Sequence[str], moment: float | None) -> Json:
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
                copies = in_turn(find(settings, tier, until), datetime.datetime.now(datetime.UTC).date())
                restored[tier] = bring_back(settings, tier, copies, until, scratch)
                systems[tier] = restored[tier].report
            except Exception as exc:  # whatever a client raises is a restore that was not proven
                systems[tier] = {"wrong": [said(exc)], "lost": [], "seconds": 0}
        others = ask_api(settings, restored, build_graph(settings, restored, scratch), scratch)
        seconds = round(time.time() - began, 1)
        shutil.rmtree(settings.directory / "restored", ignore_errors=True)  # the self-test has copies of its own
        others += self_test(settings, tiers[0])
        report: Json = {
            "time": began, "seconds": seconds, "systems": systems,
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
    if state["drill_result"]:
        state.update(drill_success=report["time"], rto=report["seconds"])
        if found["newest"]:
            state["rpo"] = round(report["time"] - found["newest"])
    write(file, json.dumps(state))


def into_place(
    settings: Settings, tiers: t.Sequence[str], moment: float | None, logins: t.Mapping[str, Json], only: str, safety: bool, recovers: bool = False
) -> Json:
    """Replace the platform's data by the backup's, unless anything about the restored data is wrong. `safety` backs up first what is there.

    A recovery that is repeated leaves alone what it has brought back: people have written since.
    """
    if only and "neo4j" in tiers:
        raise Failure("WHOLE", "Nothing was changed. The graph is restored as a whole. `platform-backup beside neo4j` gives a server to copy parts from.")
    if any(source_of(settings, tier) != tier for tier in tiers):
        raise Failure("FOLLOWS", "Nothing was changed. The graph follows from MongoDB: restore that by playbooks/restore.yml, which rebuilds the graph.")
    with locked(settings.directory / "restore.lock"), room(settings), scratch_in(settings) as scratch:
        recovered = {tier: when for tier, when in recovery(settings).items() if when and tier in tiers and recovers}
        tiers = [tier for tier in tiers if tier not in recovered]
        # Once it has begun to replace data, the newest backup may be one of what was half replaced: whoever repeats it gets the same as before.
        begun = settings.directory / "restoring.json"
        before = {tier: one for tier, one in (read(begun) or {}).items() if time.time() - one["time"] < REPEATED}
        moments = {tier: moment if moment is not None else repeated(tier, before, only) for tier in tiers}

        def find_all() -> dict[str, Copies]:
            return {tier: find(settings, tier, moments[tier], all_answer=moments[tier] is None) for tier in tiers}

        # The safety copy would be the newest. It may also be what reaches to a moment that was named.
        found = find_all() if moment is None else {}
        if safety:
            for tier in tiers:
                state = back_up(settings, tier)
                if not state["kept"]:
                    raise Failure("NO_SAFETY", f"Nothing was changed. What would be replaced could not be backed up first: {state['problem']}. {WITHOUT}")
        found = found or find_all()
        restored = {tier: bring_back(settings, tier, found[tier], moment, scratch) for tier in tiers}
        wrong = [f"{tier}: {problem}" for tier, one in restored.items() for problem in one.report["wrong"]]
        if wrong:
            raise Failure("WRONG", f"Nothing was changed in the platform. {'; '.join(wrong)}")
        asked = {"only": only, "named": moment is not None}
        taken = {tier: {"moment": copies[0][1].end, "time": time.time(), **asked} for tier, copies in found.items()}
        write(begun, json.dumps({**before, **taken}))
        for number, (tier, one) in enumerate(restored.items()):
            # No backup of what is half replaced.
            with locked(settings.set_of(tier).with_suffix(".lock")), timed(one.report["phases"], "bring"):
                try:
                    system_of(settings, tier).bring(settings.tiers[tier], settings.ca_file, one.home, one.revived, logins[tier], only)
                except Failure as exc:
                    if exc.code == "NOT_THERE":  # nothing was replaced of this system, nor of those after it
                        write(begun, json.dumps({**before, **{name: taken[name] for name in list(restored)[:number] if name in taken}}))
                    raise
                if not only:
                    ledger.Journal(settings).forget(tier, one.report["moment"], time.time())
            if recovers:
                write(settings.directory / "recovery.json", json.dumps({**recovery(settings), tier: time.time()}))
                # It is not repeated, and is backed up again while others still wait: the newest backup of it is good.
                before.pop(tier, None)
                taken.pop(tier)
                write(begun, json.dumps({**before, **taken}))
        write(begun, json.dumps({tier: one for tier, one in before.items() if tier not in (*tiers, *recovered)}))
        left = {tier: {"notes": [f"left as it is: the recovery has brought it back at {iso(when)}"]} for tier, when in recovered.items()}
        return {**left, **{tier: one.report for tier, one in restored.items()}}


def repeated(tier: str, before: Json, only: str) -> float | None:
    """The moment from which an interrupted restore is taken up; None where there is none, and the newest backup is good. Raises Failure."""
    one = before.get(tier)
    if one and (one.get("only"), one.get("named")) != (only, False):
        raise Failure(
            "UNSURE",
            f"Nothing was changed. A restore of {one.get('only') or tier} to {iso(one['moment'])} did not come to its end at {iso(one['time'])}, and newer "
            f"backups of {tier} may be of what it had half replaced. Name the time to which you want {only or tier} restored.",
        )
    return one["moment"] if one else None


def beside(settings: Settings, tiers: t.Sequence[str], moment: float | None, hours: float) -> Json:
    """Restore the systems into servers that stay, so that a person can copy back what is missed. The next call or end() removes them, or a timer does.

    What is not as it was written down is said, and keeps nobody from the rest.
    """
    # The servers have read all of it by the end.
    with locked(settings.directory / "restore.lock"), room(settings):
        remove()
        # Before there is anything to end: a run that is killed is ended as well.
        command = ["systemd-run", "--quiet", "--collect", f"--unit={STAYING}", f"--on-active={hours * 3600:.0f}", "/usr/local/sbin/platform-backup", "end"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode:
            raise Failure("FAILED", f"Nothing would end the servers: systemd-run: {done.stderr.strip()[-800:]}")
        until, answer = iso(time.time() + hours * 3600), {}
        with contextlib.ExitStack() as stack:
            scratch = stack.enter_context(Scratch(KEY, STAYING))
            for tier in tiers:
                one = bring_back(settings, tier, find(settings, tier, moment), moment, scratch)
                reached, moment_reached = system_of(settings, tier).REACHED.format(address=one.revived.address), iso(one.report["moment"])
                answer[tier] = {"reached": reached, "password": str(KEY), "until": until, "moment": moment_reached, "wrong": one.report["wrong"]}
            stack.pop_all()  # they stay
        return answer


def remove() -> None:
    """The servers that stay, and what would end them."""
    subprocess.run(["systemctl", "stop", f"{STAYING}.timer"], capture_output=True, check=False)
    Scratch(KEY, STAYING).remove()


def end(settings: Settings) -> None:
    with locked(settings.directory / "restore.lock"):
        remove()


def self_test(settings: Settings, tier: str = "mongodb") -> list[str]:
    """A drill that cannot fail proves nothing: damage a copy in three ways. The answer names what was not noticed."""
    home, system = settings.directory / "self-test", system_of(settings, tier)
    shutil.rmtree(home, ignore_errors=True)
    unnoticed = []

    def expect(code: str, what: str, work: t.Callable[[], object]) -> None:
        try:
            work()
        except Failure as exc:
            if exc.code == code:
                return
            unnoticed.append(f"{what} was taken for {exc}")
        else:
            unnoticed.append(f"{what} was not noticed")

    try:
        original = Repository(settings, tier, settings.repositories[0])
        expect("WRONG_KEY", "a wrong key", Repository(settings, tier, settings.repositories[0], key="wrong").snapshots)
        original.restore(choose(original.snapshots(), None), home / "set")
        manifest = read(home / "set" / "manifest.json") or {}
        copy = Repository(settings, tier, str(home / "copy"))
        (home / "copy").mkdir()
        copy.add(home / "set", 0, 0)
        pack = max((home / "copy").glob("*/data/*/*"), key=lambda path: path.stat().st_size)
        data = bytearray(pack.read_bytes())
        data[len(data) // 3] ^= 1
        pack.chmod(0o600)
        pack.write_bytes(data)
        expect("DAMAGED", "a flipped byte", lambda: copy.restore(copy.snapshots()[0], home / "damaged"))
        # A set that has just begun has no slice yet.
        if manifest.get("slices"):
            (home / "set" / manifest["slices"][-1]["file"]).unlink()
            expect("SLICE_MISSING", "a missing slice", lambda: system.check(home / "set", manifest))
    except Exception as exc:  # without a copy to damage nothing was proven, which the report has to tell
        unnoticed.append(f"no copy could be damaged to see that it is noticed: {said(exc)}")
    finally:
        shutil.rmtree(home, ignore_errors=True)
    return unnoticed
