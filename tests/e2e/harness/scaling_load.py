# SPDX-License-Identifier: GPL-3.0-or-later
"""Visitors, load and a long queue for the platform of kubernetes_prod.py, and the number of its pods meanwhile."""

from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import dataclasses
import itertools
import threading
import time
import typing as t

from harness import kubernetes_prod as prod
from harness import listener, load, support

# Each waits for its answer, so the load cannot grow beyond what this machine serves.
READERS = 3
# How many runs are kept waiting, and how many are queued at most. The API lists the last 200.
WAITING_RUNS, MOST_RUNS = 16, 180
GROW_SECONDS, SHRINK_SECONDS = 240, 420


@dataclasses.dataclass
class Pods:
    """The ready pods of the API and the workers, with a row for each change."""

    began: float = dataclasses.field(default_factory=time.monotonic)
    rows: list[tuple[float, dict[str, int], str]] = dataclasses.field(default_factory=list)

    def count(self, event: str = "") -> dict[str, int]:
        states = {item["metadata"]["name"]: item["status"] for item in prod.CLUSTER.get("deployments")["items"]}
        ready = {app: states.get(app, {}).get("readyReplicas", 0) for app in prod.SIZES}
        if event or not self.rows or self.rows[-1][1] != ready:
            self.rows.append((time.monotonic() - self.began, ready, event))
        return ready

    def have_grown(self, app: str) -> bool:
        return self.count()[app] > prod.fewest(app)

    def wait_for_fewest(self, app: str) -> None:
        """Until the others have ended too, since a request or a job is lost while a pod stops."""
        selector = f"--selector=app.kubernetes.io/name={app},app.kubernetes.io/component=member"

        def have_gone() -> bool:
            return self.count()[app] == prod.fewest(app) == len(prod.CLUSTER.get("pods", selector)["items"])

        self.wait_for(f"the fewest pods of {app}", have_gone, SHRINK_SECONDS)

    def wait_for(self, what: str, condition: t.Callable[[], bool], seconds: int) -> None:
        try:
            support.wait_for(what, condition, seconds, 3)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{self}\n{prod.CLUSTER.kubectl('describe', 'hpa')}") from None

    def __str__(self) -> str:
        lines = [f"{'seconds':>7}  {'api':<9}  worker"]
        for seconds, ready, event in self.rows:
            bars = [f"{count} {'#' * count}".ljust(9) for count in ready.values()]
            lines.append("  ".join([f"{seconds:7.0f}", *bars, event]).rstrip())
        return "\n".join(lines)


@dataclasses.dataclass
class Seen:
    """What all clients have seen. ``cuts`` counts the WebSockets that ended without notice, and were opened again."""

    requests: int = 0
    written: int = 0
    cuts: int = 0
    failures: list[str] = dataclasses.field(default_factory=list)
    lost: list[str] = dataclasses.field(default_factory=list)

    def __str__(self) -> str:
        return (
            f"Failed requests: {len(self.failures)} of {self.requests}. Lost: {len(self.lost)} of {self.written} "
            f"writes and jobs. WebSockets that ended without notice: {self.cuts}."
        )


def missing_links(clients: load.Load) -> list[str]:
    """Those of the chain that the graph lacks. Each answer has five links on either side."""
    found = set()
    for number in [*range(0, clients.written, 9), clients.written - 1]:
        code, answer = load.ask(clients.token, "GET", f"/api/v1/insights/{clients.name(number)}/neighbours?depth=5")
        found |= {(link["source"], link["target"]) for link in answer["links"]} if code == 200 else set()
    wanted = itertools.pairwise(map(clients.name, range(clients.written)))
    return [f"the link from {source} to {target}" for source, target in wanted if (source, target) not in found]


@contextlib.contextmanager
def visitors(seen: Seen) -> t.Iterator[None]:
    """They write linked insights, read the graph, and keep a WebSocket open."""
    token = load.token()
    with listener.Listener(token) as socket, load.Load(token, pause=1.5) as clients:
        yield
    # The graph follows a moment later.
    with contextlib.suppress(AssertionError):
        support.wait_for("the links", lambda: not missing_links(clients), 60, 3)
    cuts = [failure for failure in socket.failures if "without notice" in failure]
    seen.requests += clients.requests
    seen.written += clients.written
    seen.cuts += len(cuts)
    seen.failures += [*clients.failures, *(failure for failure in socket.failures if failure not in cuts)]
    seen.lost += [*clients.lost(), *missing_links(clients)]


def load_the_api(pods: Pods, seen: Seen) -> None:
    """Reads pages of a table that no cache has, until the API has gained a pod. Then it waits until that is gone."""
    pods.wait_for_fewest("api")
    token, stop, numbers = load.token(), threading.Event(), itertools.count()
    deadline = time.monotonic() + GROW_SECONDS + 30

    def read() -> list[str]:
        outcomes = []
        while not stop.is_set() and time.monotonic() < deadline:
            more, offset = divmod(next(numbers), 1000)
            path = f"/api/v1/tables/weather?order_by=date&limit={100 + more}&offset={offset}"
            code, answer = load.ask(token, "GET", path)
            outcomes.append("" if code == 200 else f"GET {path}: {code} {answer}")
            stop.wait(0.02)
        return outcomes

    pods.count(f"{READERS} clients begin to read tables")
    with concurrent.futures.ThreadPoolExecutor(READERS) as pool:
        readers = [pool.submit(read) for _ in range(READERS)]
        try:
            pods.wait_for("a further pod of the API", lambda: pods.have_grown("api"), GROW_SECONDS)
            # The new pod gets some of the load too.
            time.sleep(10)
        finally:
            stop.set()
    outcomes = [outcome for reader in readers for outcome in reader.result()]
    seen.requests += len(outcomes)
    seen.failures += filter(None, outcomes)
    pods.count(f"they end after {len(outcomes)} requests")
    pods.wait_for_fewest("api")


def queue_runs(pods: Pods, seen: Seen) -> None:
    """Keeps runs of the pipeline waiting until there is a further worker. Then it waits until that is gone."""
    pods.wait_for_fewest("worker")
    token = load.token()
    queued: list[str] = []

    def ask(method: str, path: str) -> t.Any:
        code, answer = load.ask(token, method, path)
        seen.requests += 1
        if code not in (200, 202):
            seen.failures.append(f"{method} {path}: {code} {answer}")
        assert code in (200, 202), answer
        return answer

    def by_status() -> dict[str, list[str]]:
        listed = {run["run_id"]: run["status"] for run in ask("GET", "/api/v1/runs?limit=200")["runs"]}
        found = collections.defaultdict(list)
        for run in queued:
            found[listed.get(run, "missing")].append(run)
        return found

    def refill() -> bool:
        for _ in range(min(WAITING_RUNS - len(by_status()["queued"]), MOST_RUNS - len(queued))):
            queued.append(ask("POST", "/api/v1/runs")["run_id"])
        return pods.have_grown("worker")

    def have_ended() -> bool:
        pods.count()
        return not by_status().keys() & {"queued", "running", "retrying"}

    pods.count(f"{WAITING_RUNS} runs of the pipeline are kept waiting")
    pods.wait_for("a further worker", refill, GROW_SECONDS)
    pods.count(f"no further run follows these {len(queued)}")
    pods.wait_for("the end of all runs", have_ended, SHRINK_SECONDS)
    pods.wait_for_fewest("worker")
    seen.written += len(queued)
    for status, runs in by_status().items():
        seen.lost += [f"the run {run} is {status}" for run in runs if status != "succeeded"]
