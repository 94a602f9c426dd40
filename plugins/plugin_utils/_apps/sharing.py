# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what applications share, seem to share or run twice without saying so. Pure."""

from __future__ import annotations

import itertools
import typing as t

from .._base.readers import suggestion
from . import numbered, services, singleton, volume_backup, volumes
from .records import in_service, origin_of, pinned
from .spec import App, AppProblem

Apps = t.Mapping[str, App]
Hosts = t.Mapping[str, t.Sequence[str]]
# Tells of a service whether each application has a database of its own by default.
Separate = t.Callable[[str], bool]


class Use(t.NamedTuple):
    """An application on one server of a service.

    ``name`` is that of its database. ``family`` is the data name of the entry that it extends, or its own.
    """

    app: App
    options: services.Fields
    name: str
    stated: bool
    family: str

    def overlaps(self, other: Use) -> bool:
        """Tells whether their prefixes leave them a key or a channel in common."""
        shorter, longer = sorted((each.options.get("key_prefix", "") for each in (self, other)), key=len)
        return bool(longer.startswith(shorter))


def work_together(one: App, other: App) -> bool:
    """Tells whether they are two programs of the same code, as a site and its worker are.

    Two instances of one program are not, and neither are two servers with data of their own.
    """
    # An entry with `build` may have no image yet.
    if {*one["unread"], *other["unread"]} - {"build"} or (one["stateful"] and other["stateful"]):
        return False
    code, other_code = ((origin_of(app), (app["build"] or {}).get("dockerfile")) for app in (one, other))
    differ = any(one[key] != other[key] for key in ("kind", "command", "entrypoint"))
    return bool(code[0]) and code == other_code and differ


def scheduler_problems(apps: Apps, hosts: Hosts) -> t.Iterator[AppProblem]:
    """Yields each scheduler of which two could run, unless its entry has `singleton: false`."""
    for name, app in apps.items():
        is_open = set(app["unread"]) <= {"build"} and not app["states_singleton"]
        if not (is_open and singleton.is_needed(app, len(hosts.get(name, ())))):
            continue
        problem = "starts a scheduler. Two run during each release and on several hosts, and start each task twice"
        fix = "Add singleton: true."
        if app["port"] and not app["kubernetes"]:
            fix = "Give the scheduler an entry of its own, with singleton: true and without a port."
        fix += " If several may run at once, write singleton: false."
        key = "command" if app["command"] else "entrypoint"
        yield AppProblem(name, key, None, problem, "a scheduler with singleton: true", "APP_SINGLETON", fix=fix)


def has_backups(hosts: Hosts) -> bool:
    """Tells whether volumes are backed up."""
    return volume_backup.NAME in hosts


def volume_problems(apps: Apps, hosts: Hosts) -> t.Iterator[AppProblem]:
    for app in apps.values():
        for name, volume in app["volumes"].items():
            yield from backup_problems(app, name, has_backups(hosts))
            if volume["from"] not in ("", app["name"]):
                yield from borrowed(app, name, apps, hosts)
            elif len(hosts.get(app["name"], ())) > 1 and not volume["per_host"]:
                problem = f"is another directory on each of {', '.join(hosts[app['name']])}, so what one member writes is missing on the others"
                fix = f"Keep shared files in s3, or use a group with one host. If this is meant, write {name}: {{path: {volume['path']}, per_host: true}}."
                yield AppProblem(app["name"], f"volumes.{name}", None, problem, "one host, or per_host: true", "APP_VOLUME_APART", fix=fix)
    for one, other in itertools.combinations(apps.values(), 2):
        for name, volume in other["volumes"].items():
            if name in one["volumes"] and not volume["from"] and not one["volumes"][name]["from"] and work_together(one, other):
                problem = f"is not the directory that {one['name']} has by that name"
                fix = f"To keep two, add from: {other['name']} to this volume. "
                fix += f"To use that of {one['name']}, write {name}: {{path: {volume['path']}, from: {one['name']}}}."
                yield AppProblem(other["name"], f"volumes.{name}", None, problem, "a volume with from", "APP_VOLUME_APART", fix=fix)


def borrowed(app: App, name: str, apps: Apps, hosts: Hosts) -> t.Iterator[AppProblem]:
    volume = app["volumes"][name]
    key, owner = f"volumes.{name}.from", volume["from"]
    if owner not in apps:
        yield AppProblem(app["name"], key, owner, f"is no application{suggestion(owner, apps)}", f"one of {', '.join(apps)}", "APP_VOLUME")
        return
    if apps[owner]["unread"] or not hosts.get(owner):
        return
    own = [each for each, given in apps[owner]["volumes"].items() if given["from"] in ("", owner)]
    if name not in own and not name.startswith(volumes.IMAGE_PREFIX):
        yield AppProblem(app["name"], key, owner, f"has no volume {name}{suggestion(name, own)}", "the application that has the volume itself", "APP_VOLUME")
    elif missing := sorted(set(hosts.get(app["name"], ())) - set(hosts[owner])):
        yield AppProblem(app["name"], key, owner, f"does not run on {', '.join(missing)}", "an application on the same hosts", "APP_VOLUME")


def backup_problems(app: App, name: str, backed_up: bool) -> t.Iterator[AppProblem]:
    volume, key = app["volumes"][name], f"volumes.{name}"
    command = volume["before_backup"]
    if volume["from"] not in ("", app["name"]):
        if command is not None or not volume["backup"]:
            accepted = f"backup and before_backup in platform_apps.{volume['from']}.{key}"
            yield AppProblem(app["name"], key, None, "sets the backup of another application's volume", accepted)
    elif command == []:
        yield AppProblem(app["name"], f"{key}.before_backup", None, "is empty", "a command")
    elif command and not volume["backup"]:
        accepted = "before_backup on the volume to which the command writes its copy"
        yield AppProblem(app["name"], f"{key}.before_backup", None, "never runs with backup: false", accepted)
    elif volume["backup"] and not backed_up and not app["kubernetes"]:
        fix = f"Add the group backup, or write {name}: {{path: {volume['path']}, backup: false}}."
        accepted = "a host in the group backup, or backup: false"
        yield AppProblem(app["name"], key, None, "is not backed up", accepted, "APP_VOLUME_NO_BACKUP", fix=fix)


def image_volume_problems(
    app: App,
    declared: t.Iterable[str],
    hosts: t.Sequence[str],
    backed_up: bool = True,
) -> t.Iterator[AppProblem]:
    if app["stateful"] and not app["volumes"] and not volumes.of_image(app, declared):
        problem = "is missing, and the image declares none, so each release would lose the data"
        yield AppProblem(app["name"], "volumes", None, problem, "stateful with a volume", "APP_VOLUME")
    for name, volume in volumes.of_image(app, declared).items():
        path = volume["path"]
        if app["kubernetes"]:
            problem, fix = "which is lost with each pod", f"If it holds nothing to keep, list {path} in writable. Otherwise run the application on hosts."
        elif len(hosts) > 1:
            problem = f"which is another directory on each of {', '.join(hosts)}"
            fix = f"If that is meant, add {name}: {{path: {path}, per_host: true}} to volumes. If it holds nothing to keep, list it in writable."
        elif not backed_up:
            problem = "which is not backed up"
            fix = f"Add the group backup, or add {name}: {{path: {path}, backup: false}} to volumes."
        else:
            continue
        accepted = "an application that lists the path in volumes or writable"
        yield AppProblem(app["name"], "image", None, f"declares the volume {path}, {problem}", accepted, "APP_IMAGE_VOLUME", fix=fix)


def family_of(name: str, apps: Apps) -> str:
    chain = [name]
    while (base := apps[chain[-1]]["extends"]) in apps and base not in chain:
        chain.append(base)
    return str(apps[chain[-1]].get("data_name") or chain[-1])


def uses_by_server(apps: Apps, providers: services.Providers, separate: Separate) -> dict[tuple[str, str], list[Use]]:
    """Returns the users by service and server. Without numbered databases, each family counts as a database."""
    servers: dict[tuple[str, str], list[Use]] = {}
    for name, app in apps.items():
        for provider, options in services.valid_options(app, providers):
            service, rule, family = provider["offers"]["name"], provider["offers"]["numbered"], family_of(name, apps)
            use, places = Use(app, options, family, True, family), [""]
            if rule:
                chosen, within = options[rule["option"]], options.get(rule["within"], "")
                database = numbered.name_of(app["data_name"], chosen, separate(service))
                use, places = Use(app, options, database, bool(chosen), family), rule["spans"].get(within, [within])
            for server in places:
                servers.setdefault((service, server), []).append(use)
    return servers


def databases_of(app: App, providers: services.Providers, separate: Separate) -> set[str]:
    """Returns the databases that its entry leads to, in all services."""
    found: set[str] = set()
    for provider, options in pinned(app, providers, separate):
        if (provider["offers"]["data"] or {}).get("noun") == "database":
            found.update(item["what"] for item in in_service(provider, options))
    return found


def common_problems(apps: Apps, providers: services.Providers, separate: Separate) -> t.Iterator[AppProblem]:
    """Yields each application that would share a server's one graph, or its one set of channels, without saying so.

    Those with the same database have said so among themselves, and one of them can speak for all.
    """
    databases = {name: databases_of(app, providers, separate) for name, app in apps.items()}

    def are_strangers(one: Use, other: Use, option: str) -> bool:
        has_same_data = option == "graph" and databases[one.app["name"]] & databases[other.app["name"]]
        return one.name != other.name and one.overlaps(other) and not has_same_data

    for (service, _server), everyone in uses_by_server(apps, providers, separate).items():
        for option in {"channels", "graph"}.intersection(everyone[0].options):
            uses = [use for use in everyone if use.options[option] != "none"]
            settled = {use.name for use in uses if use.options[option] == "shared"}
            for use in uses:
                others = [other.app["name"] for other in uses if are_strangers(use, other, option)]
                if others and use.name not in settled:
                    settled.add(use.name)
                    yield common_problem(use.app["name"], service, option, ", ".join(others))


def common_problem(name: str, service: str, option: str, others: str) -> AppProblem:
    fix = f"If that is meant, write {option}: shared among the options of {service} in the uses of {name}. "
    if option == "graph":
        problem = f"is not set, and {name} can read and delete all that {others} store in the only graph"
        fix += "Otherwise give one of them a server of its own: docs/guides/deploy-an-application.md#stateful-images."
    else:
        problem = f"is not set, and {name} and {others} get each other's messages on channels of the same name"
        fix += "If it needs no pub/sub, write channels: none, which restarts the server."
    key, code = f"uses.{service}.{option}", f"APP_{option.upper()}_SHARED"
    return AppProblem(name, key, None, problem, f"a stated {option} option", code, fix=fix)


def database_problems(apps: Apps, providers: services.Providers, separate: Separate) -> t.Iterator[AppProblem]:
    for (service, _server), uses in uses_by_server(apps, providers, separate).items():
        if rule := providers[service]["offers"]["numbered"]:
            for use in uses:
                if problem := database_problem(use, uses, f"uses.{service}.{rule['option']}"):
                    yield problem


def database_problem(own: Use, everyone: t.Sequence[Use], key: str) -> AppProblem | None:
    earlier = everyone[: everyone.index(own)]
    name, number = own.app["name"], numbered.number_of(own.name)
    for other in earlier:
        if other.name != own.name and numbered.number_of(other.name) == number:
            problem = f"is database {number}, and so is that of {other.app['name']}"
            fix = f"Give the application that has no keys yet another name, or a free number from 1 to {numbered.FIRST_DERIVED - 1}."
            return AppProblem(name, key, own.name, problem, "a database of its own, or the same name in both", "APP_USES", fix=fix)
    if own.stated:
        return None
    # An entry that extends another has asked for its database.
    sharers = [each for each in everyone if each.name == own.name and each.family != own.family and each.overlaps(own)]
    if sharers and own.name == numbered.SHARED:
        others = ", ".join(each.app["name"] for each in sharers)
        problem = f"is the shared database, so {name} and {others} see each other's keys and can take each other's jobs"
        fix = f"To keep that, set {key} to {numbered.SHARED}. Otherwise give it a name of its own, which starts empty."
        return AppProblem(name, key, None, problem, "a stated database", "APP_KEYS_SHARED", fix=fix)
    for other in earlier:
        if other.name != own.name and not other.stated and work_together(own.app, other.app):
            problem = f"is not that of {other.app['name']}, which has the same code, so jobs do not pass between them"
            fix = f"To keep two, set {key} to {own.name}. To use that of {other.app['name']}, set it to {other.name}."
            return AppProblem(name, key, None, problem, "a stated database", "APP_KEYS_APART", fix=fix)
    return None
