# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the platform at a constant rate, as its users do, and writes down what came of each request.

    run.py client start < config.json   goes on in the background once every kind of request has succeeded, and says which never have

stop.py ends it. What it has seen is then in samples.jsonl of its directory.

A line of samples.jsonl is a request, ``[kind, time it was due, seconds until its answer, error or ""]``, or an event, ``{"time", "event", ...}``. Times are in
seconds since the epoch. A request to an application has the number of its path as a fifth element.
The configuration comes by standard input, so that its secrets are in no file, argument or environment.
"""

from __future__ import annotations

import asyncio
import contextlib
import datetime
import fcntl
import functools
import json
import math
import os
import signal
import socket
import ssl
import sys
import time
import typing as t

from ...plugins.module_utils._base import content, tunnel, tunnel_loop
from ...plugins.module_utils._base.processes import playbook, started
from . import assets

# At its import aiohttp loads the system's authorities twice, for contexts that the probe does not use.
ENVIRONMENT = dict(os.environ)
os.environ["SSL_CERT_FILE"] = os.devnull
import aiohttp.abc  # noqa: E402
import yarl  # noqa: E402

from .session import Session  # noqa: E402
from .terms import (  # noqa: E402
    AGENT,
    APPLICATION,
    FAILURES,
    MAINTENANCE,
    OBJECTS,
    PAUSE,
    Config,
    Misrouted,
    NotAsked,
    Refused,
    failure,
)

del os.environ["SSL_CERT_FILE"]
os.environ.update(ENVIRONMENT)

TIMEOUT = 30.0  # seconds after which a request has failed
IN_FLIGHT = 1000  # requests of a kind that may wait for their answer at a time
LATE = 0.25  # seconds of delay from which the probe itself, not the platform, stood still
ORPHANED = 60.0  # seconds that the probe outlives the playbook that started it
AFTERWARDS = 2.0  # seconds from the end until what was written is removed
EAGER = 0.2  # seconds between the first requests of a kind that has not succeeded yet
CONNECTIONS = 16  # that the requests for one application may have; the edge limits those of a client
PRELOADED: list[ssl.SSLContext] = []  # the system's authorities, loaded while the configuration is awaited

# Gets the number of the request and raises where it fails. What it returns is the leader that answered, where there is one.
Request = t.Callable[[int], t.Awaitable[str | None]]


class Resolver(aiohttp.abc.AbstractResolver):
    """Finds the platform's name at its virtual address, whatever DNS says."""

    def __init__(self, address: str) -> None:
        self.address = address

    async def resolve(self, host: str, port: int = 0, family: socket.AddressFamily = socket.AF_INET) -> list[t.Any]:
        return [{"hostname": host, "host": self.address, "port": port, "family": socket.AF_INET, "proto": 0, "flags": socket.AI_NUMERICHOST}]

    async def close(self) -> None:
        pass


class EdgeContext(ssl.SSLContext):
    """Asks for the name under which the edge shows its private certificate, since the issuer of a public one may be unknown here."""

    name = ""

    @classmethod
    def asking_for(cls, name: str, ca_file: str) -> EdgeContext:
        context = cls(ssl.PROTOCOL_TLS_CLIENT)
        context.name = name
        context.load_verify_locations(ca_file)
        return context

    def wrap_bio(self, *arguments: t.Any, **options: t.Any) -> ssl.SSLObject:
        return super().wrap_bio(*arguments, **{**options, "server_hostname": self.name})


def http(session: aiohttp.ClientSession, url: str, requests: list[Config], tokens: Config | None = None) -> Request:
    """GET of an application's paths in turn, and of the scripts and style sheets that they name.

    TLS asks for the platform's own name, since the certificate may not have a new host name yet.
    """
    caches = [assets.Cache() for _request in requests]

    unrouted: dict[int, float] = {}  # by path, the time until which it is not asked
    moved: dict[int, int] = {}  # by path, 1 once the route has moved
    # By path, whether its first answer had the content. If not, the old release lacks it, and may serve to the end.
    had_content: dict[int, bool] = {}

    async def load(path: str, headers: dict[str, str], cache: assets.Cache) -> None:
        async with session.get(url + path, headers=headers, allow_redirects=False) as answer:
            async for _part in answer.content.iter_any():
                pass
        # A single-page application answers with its page for any file that it lacks.
        is_page = answer.status == 200 and answer.content_type == "text/html"
        # The edge's limit for the probe says nothing about the file.
        if answer.status != 429 and cache.counts_as_failed(path, answer.status < 400 and not is_page):
            raise Refused(f"script or style sheet: {'HTML' if is_page else f'HTTP {answer.status}'}")

    async def get(number: int) -> None:
        page = number % len(requests)
        request = requests[page]
        if time.monotonic() < unrouted.get(page, 0.0):
            raise NotAsked
        if "before" in request:
            await either(page, [request["before"], request])
            return
        try:
            await ask(page, request)
        except Misrouted as exc:
            if request.get("leaving") and not exc.is_own:
                unrouted[page] = math.inf
                raise NotAsked from None
            if exc.is_other:
                unrouted[page] = time.monotonic() + PAUSE
            raise

    async def either(page: int, ways: list[Config]) -> None:
        """A route moves to another name or application during the rollout, and one of the two has to serve."""
        first = moved.get(page, 0)
        try:
            await ask(page, ways[first])
        except Misrouted:
            await ask(page, ways[1 - first])
            moved[page] = 1 - first

    async def ask(page: int, request: Config) -> None:
        headers = {"User-Agent": AGENT, **({"Host": request["host"]} if request["host"] else {})}
        # In every run, since the edge may still have a page that the inventory has turned off.
        if tokens and request["tier"] in tokens:
            headers[MAINTENANCE] = tokens[request["tier"]]
        # A redirect may lead away from the platform.
        async with session.get(url + request["path"], headers=headers, allow_redirects=False) as answer:
            body = b""
            longest = content.LONGEST if content.expected(request) else assets.LONGEST_PAGE
            async for part in answer.content.iter_any():
                body += part[: longest - len(body)]
            # The edge has another token while platform_app_secret changes.
            if answer.status == 503 and MAINTENANCE in answer.headers:
                raise NotAsked
            other = answer.headers.get(APPLICATION, "")
            if other and other != request.get("tier", other):
                raise Misrouted("answered by another application", is_other=True)
            # The edge answers for a route that it does not have.
            is_unrouted = request.get("strict") and not other and answer.status not in (403, 429)
            if answer.status >= request["below"] or is_unrouted:
                text = f"HTTP {answer.status}"
                raise Refused(text) if answer.status >= 500 else Misrouted(text, is_own=bool(other))
        wrong = content.mismatch(request, body)
        if had_content.setdefault(page, not wrong) and wrong:
            raise Refused("wrong content")
        if answer.status == 200 and answer.content_type == "text/html":
            address = (f"https://{request['host']}" if request["host"] else url) + request["path"]
            for path in caches[page].due(body[: assets.LONGEST_PAGE].decode("utf-8", "replace"), address):
                await load(path, headers, caches[page])

    return get


class Web:
    """What goes through the edge: applications and S3."""

    def __init__(self, config: Config, note: t.Callable[[str], None]) -> None:
        context = PRELOADED.pop() if PRELOADED else ssl.create_default_context()
        if config["ca_file"]:
            context.load_verify_locations(config["ca_file"])
        limit, trace = aiohttp.ClientTimeout(total=TIMEOUT), aiohttp.TraceConfig()

        async def sent(_session: aiohttp.ClientSession, context: t.Any, _params: aiohttp.TraceRequestHeadersSentParams) -> None:
            """Called for each time that a request is sent: aiohttp itself sends one again whose connection was lost."""
            if getattr(context, "sent", False):
                note("repeated")
            context.sent = True

        trace.on_request_headers_sent.append(sent)

        edge = EdgeContext.asking_for(config["tls_name"], config["ca_file"]) if config.get("tls_name") else context
        edge.check_hostname = not config.get("any_name")

        def session(connections: int, trust: ssl.SSLContext = edge, keep_alive: bool = True) -> aiohttp.ClientSession:
            connector = aiohttp.TCPConnector(limit=connections, ssl=trust, resolver=Resolver(config["address"]), force_close=not keep_alive)
            return aiohttp.ClientSession(connector=connector, timeout=limit, cookie_jar=aiohttp.DummyCookieJar(), trace_configs=[trace])

        # The edge allows a client 100 connections. Those to S3 go another way, so that sessions do not wait for it.
        self.session, self.store = session(90), session(0, context)
        self.store_without_pool = session(0, context, keep_alive=False)
        tokens = config.get("maintenance_tokens")
        self.applications = {kind: http(session(CONNECTIONS), config["url"], rows, tokens) for kind, rows in config.get("http", {}).items()}
        late = config.get("afterwards", ())
        self.afterwards = [(row, http(self.session, config["url"], [row], tokens)) for row in late]
        self.objects: list[tuple[yarl.URL, yarl.URL]] = []
        if config["rates"].get("s3"):
            self.objects = self._objects(config["s3"])

    @staticmethod
    def _objects(config: Config) -> list[tuple[yarl.URL, yarl.URL]]:
        """URLs that are signed once, to write and to read each object."""
        import minio

        client = minio.Minio(config["endpoint"], access_key=config["access_key"], secret_key=config["secret_key"], region=config["region"])
        life = datetime.timedelta(days=1)
        pairs = [(client.presigned_put_object, client.presigned_get_object) for _number in range(OBJECTS)]
        return [
            (
                yarl.URL(put(config["bucket"], f"probe-{n}", expires=life), encoded=True),
                yarl.URL(get(config["bucket"], f"probe-{n}", expires=life), encoded=True),
            )
            for n, (put, get) in enumerate(pairs)
        ]

    async def ask(self, method: str, url: str | yarl.URL, data: bytes | None, session: aiohttp.ClientSession) -> bytes:
        """The answer's body. Raises Refused."""
        async with session.request(method, url, data=data) as answer:
            body = await answer.read()
            if answer.status >= 400:
                raise Refused(f"HTTP {answer.status}")
            return body

    async def ask_store(self, method: str, url: yarl.URL, data: bytes | None = None) -> bytes:
        """As `ask`, but a request whose connection is lost is retried on a new one, as S3 clients do.

        After a reload, the edge's old HAProxy closes all its connections at once. So aiohttp's only retry may get another of them from the pool.
        """
        try:
            return await self.ask(method, url, data, self.store)
        except aiohttp.ClientConnectorError:
            raise
        except aiohttp.ClientConnectionError:
            return await self.ask(method, url, data, self.store_without_pool)

    async def s3(self, number: int) -> None:
        put, get = self.objects[number % OBJECTS]
        text = str(number).encode()
        await self.ask_store("PUT", put, text)
        if not await self.ask_store("GET", get):
            raise Refused("empty object")


def mongodb(config: Config, ca_file: str) -> Request:
    """Majority writes with the driver's own retry, and the primary that took them."""
    import pymongo

    tls: Config = {"tls": True, "tlsCAFile": ca_file} if ca_file else {}
    client: t.Any = pymongo.AsyncMongoClient(
        config["members"], replicaSet=config["replica_set"], username=config["username"], password=config["password"], appname="platform-probe",
        w="majority", retryWrites=True, connectTimeoutMS=2000, heartbeatFrequencyMS=3000, **tls,
    )  # fmt: skip
    collection = client[config["database"]]["probe"]

    async def write(number: int) -> str:
        await collection.update_one({"_id": number % OBJECTS}, {"$set": {"number": number}}, upsert=True)
        return "{}:{}".format(*(await client.primary or ("", "")))

    return write


def redis(config: Config, ca_file: str) -> Request:
    """Set and get at the master that Sentinel names."""
    import redis.asyncio.retry
    import redis.asyncio.sentinel
    from redis.backoff import NoBackoff

    # A short timeout finds the next master. A single member has none, and a slow answer is no failure.
    timeout = 1.0 if len(config["sentinels"]) > 1 else TIMEOUT
    login: Config = {"username": config["username"], "password": config["password"], "socket_timeout": timeout, "socket_connect_timeout": timeout}
    if ca_file:
        login.update(ssl=True, ssl_ca_certs=ca_file, ssl_cert_reqs="required", ssl_check_hostname=True)
    once, never = (redis.asyncio.retry.Retry(NoBackoff(), tries) for tries in (1, 0))
    sentinels = [(host, int(port)) for host, _separator, port in (member.rpartition(":") for member in config["sentinels"])]
    watch = {**login, "retry": never}
    sentinel: t.Any = redis.asyncio.sentinel.Sentinel(sentinels, sentinel_kwargs=watch, retry=once, **login)  # type: ignore[no-untyped-call]
    client = sentinel.master_for(config["master"])

    async def write_and_read(number: int) -> str:
        await client.set(f"cache:probe:{number % OBJECTS}", number, ex=60)
        await client.get(f"cache:probe:{number % OBJECTS}")
        return "{}:{}".format(*(client.connection_pool.master_address or ("", "")))

    return write_and_read


def neo4j(config: Config, ca_file: str, writer: Session) -> Request:
    """Writes through an application, and waits until the graph has that. Reads at the members in turn."""
    import neo4j

    trust = neo4j.TrustCustomCAs(ca_file) if ca_file else neo4j.TrustSystemCAs()
    options: Config = {"auth": (config["username"], config["password"]), "connection_timeout": 1.5, "connection_acquisition_timeout": 2.0}
    options.update(encrypted=True, trusted_certificates=trust, max_transaction_retry_time=0, telemetry_disabled=True, notifications_min_severity="OFF")
    drivers = [neo4j.AsyncGraphDatabase.driver(f"bolt://{member}", **options) for member in config["members"]]

    async def look(transaction: t.Any, name: str) -> int:
        """By which request the object was written that the member has. Its text ends with that number."""
        row = await (await transaction.run(config["query"], name=name)).single()
        return int(row["text"].rpartition(" ")[2]) if row else -1

    async def read(name: str, first: int) -> int:
        for attempt in range(len(drivers)):
            try:
                async with drivers[(first + attempt) % len(drivers)].session(database="neo4j") as session:
                    return int(await session.execute_read(look, name))
            except (neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError, OSError):
                if attempt == len(drivers) - 1:
                    raise
        return -1

    async def arrived(number: int) -> None:
        name = await writer.put(f"graph-{number % OBJECTS}", number, config["fields"])
        while await read(name, number) < number:
            await asyncio.sleep(0.2)

    return arrived


class Probe:
    """Sends requests when they are due, whatever became of the earlier ones."""

    def __init__(self, config: Config, out: t.TextIO) -> None:
        self.rates: dict[str, float] = {kind: rate for kind, rate in config["rates"].items() if rate > 0}
        self.out = out
        self.epoch = time.time() - time.monotonic()
        self.waiting = dict.fromkeys(self.rates, "no answer")  # kinds that have not succeeded yet, and why
        self.pages = {kind: len(rows) for kind, rows in config.get("http", {}).items() if kind in self.rates}
        self.unproven = {(kind, page) for kind, count in self.pages.items() for page in range(count)}  # paths without a success
        self.failing = False  # whether a request to an application has failed
        self.leaders: dict[str, str] = {}
        self.running: dict[str, set[asyncio.Task[None]]] = {kind: set() for kind in self.rates}

    def note(self, event: str, **facts: t.Any) -> None:
        self.out.write(json.dumps({"time": round(time.monotonic() + self.epoch, 3), "event": event, **facts}) + "\n")

    def record(self, kind: str, due: float, error: str, number: int = 0) -> None:
        page = number % self.pages.get(kind, 1)
        path = f",{page}" if kind in self.pages else ""
        self.out.write(f'["{kind}",{due + self.epoch:.3f},{time.monotonic() - due:.4f},{json.dumps(error)}{path}]\n')
        self.failing = self.failing or (bool(error) and kind in self.pages)
        if not error:
            self.unproven.discard((kind, page))
            self.waiting.pop(kind, None)
        elif kind in self.waiting:
            self.waiting[kind] = error

    def failed_login(self, kinds: t.Iterable[str], due: float, error: str) -> None:
        for kind in kinds:
            self.record(kind, due, error)

    def sessions_of(self, config: Config, web: Web) -> dict[str, tuple[Session, dict[str, str]]]:
        """By application, its session and the kind of each part that is asked."""
        kinds: dict[str, dict[str, str]] = {}
        for kind, asked in config.get("session_kinds", {}).items():
            if kind in self.rates:
                kinds.setdefault(asked["app"], {}).update({asked["part"]: kind} if asked["part"] else {})
        found = {}
        for app, parts in kinds.items():
            # An open WebSocket needs no further login.
            failed = functools.partial(self.failed_login, [parts[part] for part in parts if part != "websocket"])
            found[app] = Session(app, config, web.session, failed), parts
        return found

    async def ready(self) -> None:
        """Ends once each kind and path has succeeded. An application that fails already is watched for all of the timeout, to know how often."""
        while self.waiting or self.unproven or self.failing:
            await asyncio.sleep(0.02)

    async def one(self, kind: str, request: Request, number: int, due: float) -> None:
        error = "timeout"
        task = asyncio.ensure_future(request(number))
        # Whatever a client raises is a request that failed. One that takes too long is left alone: pymongo's locks do not survive being cancelled.
        task.add_done_callback(lambda ended: ended.cancelled() or ended.exception())
        try:
            await asyncio.wait({task}, timeout=TIMEOUT)
            if task.done():
                problem = task.exception()
                if isinstance(problem, NotAsked):
                    return
                error = failure(problem) if problem else ""
        except asyncio.CancelledError:
            error = "no answer at the end"
        if not error:
            leader = task.result()
            if leader and leader != ":" and self.leaders.setdefault(kind, leader) != leader:
                self.leaders[kind] = leader
                self.note("leader", tier=kind, address=leader)
        self.record(kind, due, error, number)

    async def once(self, row: Config, request: Request) -> None:
        """Asks a route that was not served before the rollout."""
        try:
            await asyncio.wait_for(request(0), PAUSE)
            error = ""
        except NotAsked:
            error = "maintenance page"
        except FAILURES as exc:
            error = failure(exc)
        self.note("new route", application=row["tier"], route=row["host"] + row["path"], error=error)

    async def pace(self, kind: str, request: Request) -> None:
        rate, tasks, number = self.rates[kind], self.running[kind], 0
        begin = time.monotonic()
        hurried = begin + PAUSE
        while True:
            due = begin + number / rate
            await asyncio.sleep(max(due - time.monotonic(), 0))
            late = time.monotonic() - due
            if late > LATE:  # the probe stood still: `watch` writes that down, and nobody asked meanwhile
                number += math.ceil(late * rate)
                continue
            if len(tasks) < IN_FLIGHT:
                task = asyncio.ensure_future(self.one(kind, request, number, due))
                tasks.add(task)
                task.add_done_callback(tasks.discard)
            else:
                self.record(kind, due, "not sent", number)
            number += 1
            # The rollout waits for the first success.
            if kind in self.waiting and len(tasks) <= 1 and time.monotonic() < hurried and rate < 1 / EAGER:
                begin = due + EAGER - number / rate

    async def watch(self, stop: asyncio.Event, parent: tuple[int, int], limit: float) -> None:
        """Write to disk each second, notice when this process stood still, and end where nobody wants it any more."""
        begin = seen = before = time.monotonic()
        while not stop.is_set():
            await asyncio.sleep(0.1)
            now = time.monotonic()
            if now - before > 0.1 + LATE:
                self.note("paused", seconds=round(now - before, 3))
            if int(now) != int(before):
                with contextlib.suppress(OSError):  # a full disk
                    self.out.flush()
                if not parent[0] or started(parent[0]) == parent[1]:
                    seen = now
            before = now
            if now - seen > ORPHANED or now - begin > limit:
                self.note("ended", why="its playbook is gone" if now - seen > ORPHANED else "probe_max_seconds")
                stop.set()

    async def run(self, config: Config, stop: asyncio.Event, parent: tuple[int, int], say: t.Callable[[Config], None], written: t.Callable[[], None]) -> None:
        web = Web(config, self.note)
        requests: dict[str, Request] = {"s3": web.s3}
        sessions = self.sessions_of(config, web)
        for session, parts in sessions.values():
            requests.update({kind: getattr(session, part) for part, kind in parts.items()})
        for name, make in (("mongodb", mongodb), ("redis", redis)):
            if name in self.rates:
                requests[name] = make(config[name], config["ca_file"])
        if "neo4j" in self.rates and "neo4j" in config.get("session_kinds", {}):
            writer, _parts = sessions[config["session_kinds"]["neo4j"]["app"]]
            requests["neo4j"] = neo4j(config["neo4j"], config["ca_file"], writer)
        requests.update(web.applications)
        if unknown := self.rates.keys() - requests.keys():
            sys.exit(f"The probe has no kind of request {', '.join(sorted(unknown))}. See probe.kinds in the tier descriptors.")
        self.note("started", rates=self.rates)
        work = [self.watch(stop, parent, config["max_seconds"]), *(self.pace(kind, requests[kind]) for kind in self.rates)]
        for session, parts in sessions.values():
            work += session.background(parts)
        tasks = [asyncio.ensure_future(one) for one in work]
        ends = asyncio.ensure_future(stop.wait())
        await asyncio.wait({ends, asyncio.ensure_future(self.ready())}, timeout=config["patience"], return_when=asyncio.FIRST_COMPLETED)
        say(self.waiting)
        await ends
        for task in tasks:
            task.cancel()
        left = [task for running in self.running.values() for task in running]
        if left:
            # Who is slow has not failed. What has never been answered is not waited for.
            patience = TIMEOUT if any(tasks for kind, tasks in self.running.items() if kind not in self.waiting) else 3
            _done, late = await asyncio.wait(left, timeout=patience)
            for task in late:
                task.cancel()
            await asyncio.gather(*late, return_exceptions=True)
        await asyncio.gather(*(self.once(row, request) for row, request in web.afterwards))
        self.note("stopped")
        self.out.flush()
        written()
        # Nobody waits for this, and the report comes first.
        await asyncio.sleep(AFTERWARDS)
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(asyncio.gather(*(session.tidy() for session, _parts in sessions.values())), TIMEOUT)
        os._exit(0)  # nobody waits for what is still open


def start(config: Config) -> None:
    """Go to the background; the process that was called ends with what the other one says."""
    pid = config["parent"] if "parent" in config else playbook()
    parent = pid, started(pid)
    tunnel.use(config.get("tunnel", ""))
    if config.get("is_public"):
        tunnel.prefer_direct(config["address"], 443)
    home = config["directory"]
    os.makedirs(home, 0o750, exist_ok=True)
    ours, theirs = os.pipe()
    if os.fork():
        os.close(theirs)
        with os.fdopen(ours) as answer:
            said = answer.read()
        if not said:
            sys.exit(f"The probe did not start: see {home}/probe.log")
        print(said, flush=True)
        os._exit(0)  # the rollout does not wait for the interpreter's clean-up
    os.setsid()
    os.close(ours)
    with open(os.path.join(home, "probe.log"), "a", encoding="utf-8") as log:
        for number in (1, 2):
            os.dup2(log.fileno(), number)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)

    def say(waiting: Config) -> None:
        with os.fdopen(theirs, "w") as stream:
            json.dump({"pid": os.getpid(), "waiting": waiting}, stream)

    async def main(out: t.TextIO) -> None:
        stop = asyncio.Event()
        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, stop.set)
        await Probe(config, out).run(config, stop, parent, say, lambda: fcntl.flock(mine, fcntl.LOCK_UN))

    with open(os.path.join(home, "pid"), "a+", encoding="utf-8") as mine, open(os.path.join(home, "samples.jsonl"), "a", encoding="utf-8") as out:
        fcntl.flock(mine, fcntl.LOCK_EX | fcntl.LOCK_NB)  # held until all samples are written, whatever becomes of the process
        mine.truncate(0)
        mine.write(str(os.getpid()))
        mine.flush()
        config["ca_file"] = os.path.join(home, "ca.crt") if config["ca"] else ""
        if config["ca"]:
            with open(config["ca_file"], "w", encoding="utf-8") as authority:
                authority.write(config["ca"])
        with asyncio.Runner(loop_factory=tunnel_loop.Loop) as runner:
            runner.run(main(out))


if __name__ == "__main__":
    if sys.argv[1:] != ["start"]:
        sys.exit(__doc__)
    PRELOADED.append(ssl.create_default_context())
    start(json.load(sys.stdin))
