# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of an application, and how an entry of platform_apps is read. Pure."""

# Some keys of Application have the names of modules.
# pylint: disable=used-before-assignment
from __future__ import annotations

import copy
import re
import typing as t
import zlib
from typing import Annotated

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import (
    build,
    copy_keys,
    external,
    monitoring_keys,
    probe,
    probe_session,
    routes,
    service_keys,
    singleton,
    target,
    volumes,
    words,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_time_zone
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

# An application whose keys are not checked, for code that reads them by variable or gets only some of them.
App = t.Mapping[str, t.Any]

# Names become those of directories, Compose projects, accounts and variables.
NAME = re.compile(r"(?=.{1,32}$)[a-z][a-z0-9]*([-_][a-z0-9]+)*")
# Two host ports for each application, below Sentinel's and the kernel's own range.
FIRST_PORT, PORT_PAIRS = 15000, 5500
VARIABLE = v.matching(r"[A-Za-z_][A-Za-z0-9_]*", "a name of letters, digits and underscores")
USER_NAME = v.matching(r"[A-Za-z0-9_][\w.@-]{0,63}", "a user name of letters, digits and ._@-")
PASSWORD = v.matching(r"(?s).+", "a password")
FIRST_NAME = v.matching(NAME.pattern, "the name that the application had at first")
UNSAFE_PART = v.matching(r"[\w.-]+", "the name of a variable or a service, command or entrypoint")
CAPABILITY = v.matching(r"(?!ALL$)[A-Z_]+", "one Linux capability, such as NET_RAW")
# Each runs in a container of its own at one step of a rollout.
STEP_COMMANDS = ("smoke_test", "after_deploy", "before_rollback", "after_restore")
COMMANDS = ("command", "entrypoint", "before_deploy", "health_command", *STEP_COMMANDS)
DAY = 86400


class Key(t.NamedTuple):
    """``shapes``: the value decides what tier the application is, so it is the same on all hosts. ``web``: it needs a port."""

    read: v.Reader
    default: t.Any = None
    shapes: bool = False
    web: bool = False
    secret: bool = False


def sticky(value: t.Any) -> str:
    """By what a visitor is recognised. Empty for not at all."""
    if value in ("cookie", "address"):
        return str(value)
    try:
        return "cookie" if v.boolean(value) else ""
    except Problem as refused:
        refused.accepted = "cookie (or true), address, or false"
        raise


def update_policy(value: t.Any) -> str:
    return str(v.one_of("digest", "patch", "minor", "none")("none" if value is False else value))


def time_zone(value: t.Any) -> str:
    accepted = "a name of the IANA database, such as America/Sao_Paulo"
    name = str(v.matching(r"[\w+/-]+", accepted)(value))
    if not is_time_zone(name):
        raise Problem("", value, "is not a known time zone", accepted)
    return name


class Application(t.TypedDict):
    """Holds an application with all defaults. Its entry has the keys with a Key, and `parse` adds the others."""

    # None if it is not read, or not built yet.
    image: Annotated[str, Key(v.matching(r"\S+", "an image, such as registry.example.org/team/backend:1.4.2"))]
    build: Annotated[dict[str, t.Any] | None, Key(build.read)]
    extends: Annotated[str, Key(v.matching(NAME.pattern, "the name of another entry"), "", shapes=True)]
    update: Annotated[str, Key(update_policy, "patch")]
    hosts: Annotated[str, Key(v.matching(r"[\w.-]+", "the name of an inventory group"), shapes=True)]
    kubernetes: Annotated[dict[str, t.Any] | None, Key(target.target, shapes=True)]
    command: Annotated[list[str] | None, Key(words.command)]
    entrypoint: Annotated[list[str] | None, Key(words.command)]
    env: Annotated[dict[str, str], Key(copy_keys.ENV, {})]
    secrets: Annotated[dict[str, str], Key(v.dict_of(VARIABLE, v.argument), {}, secret=True)]
    secret_files: Annotated[dict[str, str], Key(v.dict_of(v.file_name, v.text), {}, secret=True)]
    files: Annotated[dict[str, t.Any], Key(v.dict_of(v.container_path, v.mounted_file), {}, secret=True)]
    uses: Annotated[dict[str, dict[str, t.Any]], Key(external.own_uses, {}, shapes=True)]
    data_name: Annotated[str, Key(FIRST_NAME, "", shapes=True)]
    before_deploy: Annotated[list[str] | None, Key(words.command)]
    before_deploy_seconds: Annotated[int, Key(v.number(1, DAY), 1800)]
    smoke_test: Annotated[list[str] | None, Key(words.command)]
    after_deploy: Annotated[list[str] | None, Key(words.command)]
    before_rollback: Annotated[list[str] | None, Key(words.command)]
    after_restore: Annotated[list[str] | None, Key(words.command)]
    test_release: Annotated[dict[str, t.Any], Key(copy_keys.test_release, copy_keys.test_release(False), shapes=True)]
    copies: Annotated[dict[str, t.Any], Key(copy_keys.COPIES, copy_keys.COPIES({}), secret=True)]
    schedule: Annotated[str, Key(v.schedule, "", shapes=True)]
    time_zone: Annotated[str, Key(time_zone, "")]
    once: Annotated[bool, Key(v.boolean, False, shapes=True)]
    singleton: Annotated[bool, Key(v.boolean, False, shapes=True)]
    stateful: Annotated[dict[str, int], Key(service_keys.stateful, {}, shapes=True)]
    port: Annotated[int, Key(v.port, 0, shapes=True)]
    ports: Annotated[list[int], Key(service_keys.ports, [], shapes=True)]
    aliases: Annotated[list[str], Key(v.list_of(service_keys.ALIAS), [], shapes=True, web=True)]
    protocol: Annotated[str, Key(v.one_of("http", "grpc"), "http", shapes=True, web=True)]
    health: Annotated[str, Key(v.request_path, "", shapes=True, web=True)]
    health_port: Annotated[int, Key(v.port, 0, shapes=True, web=True)]
    health_command: Annotated[list[str] | None, Key(words.command)]
    health_command_seconds: Annotated[int | None, Key(v.number(1, 120))]
    routes: Annotated[list[routes.Route], Key(v.list_of(routes.route), [], shapes=True, web=True)]
    logins: Annotated[dict[str, str], Key(v.dict_of(USER_NAME, PASSWORD), {}, web=True, secret=True)]
    tcp_ports: Annotated[dict[int, int], Key(v.tcp_ports, {}, shapes=True, web=True)]
    accept_unsafe: Annotated[list[str], Key(v.list_of(UNSAFE_PART), [])]
    sticky: Annotated[str, Key(sticky, "", shapes=True, web=True)]
    maintenance: Annotated[bool, Key(v.boolean, False, shapes=True, web=True)]
    retry: Annotated[bool, Key(v.boolean, True, shapes=True, web=True)]
    assets: Annotated[bool, Key(v.boolean, True, shapes=True, web=True)]
    probe: Annotated[list[dict[str, str]] | None, Key(v.list_of(probe.entry), shapes=True, web=True)]
    probe_session: Annotated[dict[str, t.Any] | None, Key(probe_session.read, web=True, secret=True)]
    changed_pages: Annotated[list[str], Key(copy_keys.PATHS, [], web=True)]
    security_headers: Annotated[str, Key(v.one_of("own", "api"), "own", shapes=True, web=True)]
    metrics: Annotated[str, Key(v.request_path, "", shapes=True, web=True)]
    metrics_port: Annotated[int, Key(v.port, 0, shapes=True)]
    alerts: Annotated[list[dict[str, t.Any]], Key(v.list_of(monitoring_keys.rule), [], shapes=True)]
    dashboard: Annotated[dict[str, t.Any] | None, Key(monitoring_keys.DASHBOARD, shapes=True)]
    max_body_mib: Annotated[int, Key(v.number(1, 102400), 0, shapes=True, web=True)]
    drain_seconds: Annotated[int, Key(v.number(1, 3600), 30, web=True)]
    host_port: Annotated[int | None, Key(v.number(1024, 65534, int), shapes=True, web=True)]
    timeout_seconds: Annotated[int, Key(v.number(1, 7 * DAY), shapes=True)]
    stop_seconds: Annotated[int, Key(v.number(1, DAY))]
    drain_first: Annotated[bool, Key(v.boolean, False, shapes=True)]
    strategy: Annotated[str, Key(v.one_of("start_first", "stop_first"), "start_first", shapes=True)]
    order: Annotated[int, Key(v.number(0, 9), 0, shapes=True)]
    replicas: Annotated[int, Key(v.number(1, 32), 1, shapes=True)]
    memory_mib: Annotated[int, Key(v.number(8, 1048576), 512, shapes=True)]
    cpus: Annotated[float, Key(v.number(0.01, 1024, float), 1.0)]
    user: Annotated[str, Key(v.matching(r"[\w.-]+(:[\w.-]+)?", "root, a user of the image, or uid[:gid]"), "")]
    allow_root: Annotated[bool, Key(v.boolean, False)]
    read_only: Annotated[bool, Key(v.boolean, True)]
    writable: Annotated[list[str], Key(v.list_of(v.container_path), [])]
    scratch_mib: Annotated[int | None, Key(v.number(1, 1048576))]
    volumes: Annotated[dict[str, volumes.Volume], Key(v.dict_of(v.file_name, volumes.volume), {})]
    capabilities: Annotated[list[str], Key(v.list_of(CAPABILITY), [])]
    name: str
    unread: list[str]
    external: dict[str, external.Service]
    follows_host: bool
    kind: str
    slots: dict[str, int]
    starts_first: bool
    requests: list[routes.Request]
    smoke: list[routes.Request]
    has_session: bool
    states_singleton: bool
    host_name: str
    called: bool
    migrates: bool
    step_commands: list[str]
    names: list[str]
    proxy_memory_mib: t.NotRequired[int]


KEYS: dict[str, Key] = {name: key for name, (key,) in v.keys_of(Application).items()}
SHAPING = frozenset(name for name, key in KEYS.items() if key.shapes)
# Keys whose values no message, fact or template gets.
HIDDEN = frozenset({"env", *(name for name, key in KEYS.items() if key.secret)})


class Unresolved(t.NamedTuple):
    """In place of a value whose template fails."""

    cause: str


class AppProblem(Problem):
    """A problem with a key of an application, and the code and the fix of its finding."""

    def __init__(
        self,
        app: str,
        key: str,
        value: t.Any,
        problem: str,
        accepted: str,
        code: str = "APP_VALUE",
        root: str = "platform_apps",
        fix: str = "Correct the entry. docs/reference/applications.md lists the keys.",
    ) -> None:
        super().__init__(".".join(filter(None, [root, app, key])), value, problem, accepted)
        self.app, self.key, self.code, self.fix = app, key, code, fix


# pylint: disable-next=dangerous-default-value
def parse(name: str, given: t.Any, only: t.Container[str] = KEYS) -> tuple[dict[str, t.Any], list[AppProblem]]:
    """An application with all defaults, and what is wrong with it. Keys outside ``only`` are not read, and keep their defaults.

    The application's ``unread`` has the keys with a problem.
    """
    app: dict[str, t.Any] = {"name": name, "unread": list(KEYS), "external": {}}
    app.update({key: copy.copy(each.default) for key, each in KEYS.items()})
    if not NAME.fullmatch(name) or name.endswith(("-b", "_b", "-job", "-once")):
        accepted = "at most 32 small letters, digits, - and _, beginning with a letter and not ending in -b, _b, -job or -once"
        return app, [AppProblem(name, "", None, "has a name that cannot be used", accepted)]
    if not isinstance(given, t.Mapping):
        return app, [AppProblem(name, "", None, "is not a dictionary", "a dictionary with at least image and hosts")]
    if isinstance(wrong := given.get("extends"), Problem):
        # Without the keys of the other entry, each further finding could be false.
        return app, [AppProblem(name, "extends", wrong.value, wrong.problem, wrong.accepted)]
    stated = [str(key) for key, value in given.items() if value is not None]
    # A mistyped key is one fault. What follows from its absence is not reported.
    intended = [key if key in KEYS else v.meant(key, KEYS) for key in stated]
    needed = [key for key, other in (("image", "build"), ("hosts", "kubernetes")) if other not in intended]
    problems = [AppProblem(name, key, None, "is missing", "an application with image and hosts") for key in needed if key not in intended]
    for key in stated:
        if key not in KEYS:
            problem = f"is not a key of an application{v.suggestion(key, KEYS)}"
            problems.append(AppProblem(name, key, None, problem, f"one of {', '.join(KEYS)}", "APP_KEY_UNKNOWN"))
        elif isinstance(given[key], Unresolved):
            problems.append(AppProblem(name, key, None, f"cannot be resolved: {given[key].cause}", "a value whose variables are defined", "VARIABLE_TEMPLATE"))
        elif key in only:
            try:
                app[key] = KEYS[key].read(given[key])
            except Problem as refused:
                problems += [
                    AppProblem(name, key + each.variable, None if key in HIDDEN else each.value, each.problem, each.accepted) for each in refused.each()
                ]
    if "image" in only and app["build"]:
        problems += build_problems(name, given.get("image"))
    if "secrets" in only:
        problems += add_external(app, given.get("uses"))
    app["unread"] = sorted({key for key in intended if key and key not in stated} | {re.split(r"[.[]", each.key)[0] for each in problems})
    if app["kubernetes"]:
        app.update(target.completed(app, stated))
        # They need all keys.
        problems += [AppProblem(name, *fault) for fault in target.faults(app, stated)] if only is KEYS else []
    if only is KEYS and not app["unread"]:
        problems += [AppProblem(name, *fault) for fault in copy_keys.faults(app)]
    problems += contradictions(app, intended)
    problems += [AppProblem(name, *fault) for fault in service_keys.faults(app, stated)]
    problems += [AppProblem(name, *fault) for fault in (*monitoring_keys.faults(app), *probe_session.faults(app))]
    problems += [AppProblem(name, *fault) for fault in singleton.faults(app, stated)]
    app.update(service_keys.implied(app, stated), **singleton.implied(app))
    app["follows_host"] = "memory_mib" not in stated and not app["kubernetes"]
    return {**app, **derived(app, stated)}, problems


def build_problems(name: str, image: t.Any) -> list[AppProblem]:
    if image is None:
        fix = "Run `corrente deploy`, or playbooks/images.yml and then site.yml."
        return [AppProblem(name, "build", None, "is not built yet", "an image in the lock file", "APP_NOT_BUILT", fix=fix)]
    if not isinstance(image, build.Built):
        return [AppProblem(name, "build", None, "is given beside image", "one of build and image")]
    return []


def add_external(app: dict[str, t.Any], uses: t.Any) -> list[AppProblem]:
    """Gives the application its services outside the platform, and their files."""
    try:
        app["external"] = external.services_in(uses)
    except Problem as refused:
        name = app["name"]
        return [AppProblem(name, f"uses{one.variable}", None, one.problem, one.accepted, "APP_USES") for one in refused.each()]
    for service in app["external"].values():
        app["files"].update({path: v.mounted_file(content) for path, content in service.files.items()})
    return []


def contradictions(app: App, stated: t.Sequence[str]) -> t.Iterator[AppProblem]:
    name = app["name"]
    for_web = [key for key in stated if key in KEYS and KEYS[key].web]
    if app["ports"] or "ports" in app["unread"]:
        for_web = [key for key in for_web if key not in service_keys.WITHOUT_HTTP]
    if for_web and "port" not in stated:
        yield AppProblem(name, for_web[0], None, "needs a port", f"{', '.join(for_web)} together with port, on which the application listens")
    if app["schedule"] and (app["port"] or app["replicas"] > 1):
        yield AppProblem(name, "port" if app["port"] else "replicas", None, "does not fit a scheduled job", "a job without port and replicas")
    if app["health_command"] and (app["port"] or app["ports"] or app["schedule"]):
        yield AppProblem(name, "health_command", None, "is for workers", "no port or schedule")
    for key, needed in (("health_command_seconds", "health_command"), ("time_zone", "schedule")):
        if key in stated and needed not in stated:
            yield AppProblem(name, key, None, f"has no effect without {needed}", f"{key} together with {needed}")
    if app["drain_first"] and (app["port"] or app["ports"] or app["schedule"] or app["kubernetes"] or app["once"]):
        yield AppProblem(name, "drain_first", None, "is for workers on hosts", "no port, schedule, once or kubernetes")
    for variable in sorted(set(app["env"]) & set(app["secrets"])):
        yield AppProblem(name, f"secrets.{variable}", None, "is also in env", "a variable in only one of them")
    kept = volumes.paths_of(app)
    for key in ("writable", "files"):
        for path in sorted(set(app[key]) & set(kept)):
            yield AppProblem(name, key, path, "is also a volume", "a path in only one of them")
    for path in sorted({path for path in kept if kept.count(path) > 1}):
        yield AppProblem(name, "volumes", path, "has a path twice", "another path for each volume")
    for path in sorted(set(app["files"]) & {"/tmp", *app["writable"]}):
        yield AppProblem(name, "files", path, "is also a writable directory", "the path of a file")
    for key in ("before_deploy", *STEP_COMMANDS):
        if app[key] == []:
            yield AppProblem(name, key, None, "is empty", "a command")
        elif key in STEP_COMMANDS and key in stated and (app["schedule"] or app["once"]):
            yield AppProblem(name, key, None, "is for web applications and workers", f"an entry without {key}")
    if "smoke_test" in stated and app["strategy"] == "stop_first":
        yield AppProblem(name, "smoke_test", None, "needs the old release to keep running", "strategy: start_first")
    for path in [entry["path"] for entry in app["probe"] or ()]:
        if app["routes"] and routes.route_of(routes.to_own_port(app["routes"]), path) is None:
            yield AppProblem(name, "probe", path, "is below none of its routes", "a path that the edge passes to this application")
    if app["routes"] and all(route["hidden"] for route in app["routes"]):
        yield AppProblem(name, "routes", None, "has only hidden routes", "at least one route that is not hidden")
    guarded = any(route["login"] for route in app["routes"])
    if guarded and "logins" not in stated:
        yield AppProblem(name, "logins", None, "is missing, and a route has login", "a dictionary of user names and passwords")
    if "logins" in stated and not guarded and "routes" not in app["unread"]:
        yield AppProblem(name, "logins", None, "protects no route", "logins together with a route that has login: true")


def derived(app: App, stated: t.Sequence[str]) -> App:
    """Defaults that follow from other keys."""
    kind = "job" if app["schedule"] else "web" if app["port"] else "worker"
    first = app["host_port"] or FIRST_PORT + 2 * (zlib.crc32(app["name"].encode()) % PORT_PAIRS)
    # A gRPC server has no pages.
    paths = app["probe"] if app["protocol"] == "http" else app["probe"] or []
    requests, smoke = routes.requests_of(routes.to_own_port(app["routes"]), paths)
    served = routes.served(routes.to_own_port(app["routes"]))
    return {
        "kind": kind,
        "data_name": app["data_name"] or app["name"],
        "slots": {"a": first, "b": first + 1} if kind == "web" else {"a": 0, "b": 0},
        "starts_first": kind != "job" and app["strategy"] == "start_first",
        "requests": requests,
        "smoke": smoke,
        "has_session": "probe_session" in stated,
        "states_singleton": "singleton" in stated,
        "host_name": routes.asked_host(served[0] if served else None),
        "assets": bool(app["assets"] and served and app["protocol"] == "http" and not app["kubernetes"]),
        # Until the catalog knows of another application that uses it.
        "called": False,
        "migrates": "before_deploy" in stated or app["once"],
        "step_commands": [key for key in STEP_COMMANDS if key in stated],
        "names": list(dict.fromkeys([app["name"], *app["aliases"]])),
        "timeout_seconds": app["timeout_seconds"] or (6 * 3600 if kind == "job" else 60),
        # A worker finishes its task first.
        "stop_seconds": app["stop_seconds"] or (300 if kind == "worker" else 30),
    }
