# SPDX-License-Identifier: GPL-3.0-or-later
"""Volumes and numbered databases that applications share, or seem to. Pure."""

from __future__ import annotations

import itertools
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import numbered, services, volume_backup, volumes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App, AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import suggestion

Apps = t.Mapping[str, App]
Hosts = t.Mapping[str, t.Sequence[str]]


class Database(t.NamedTuple):
    app: App
    name: str
    stated: bool


def same_image(one: App, other: App) -> bool:
    """Whatever their versions are."""
    first, second = (re.sub(r"(:[^:/@]*)?(@.*)?$", "", str(app["image"]), count=1) for app in (one, other))
    return first == second


def volume_problems(apps: Apps, hosts: Hosts) -> t.Iterator[AppProblem]:
    # An application of that name replaces the service.
    has_backups = volume_backup.NAME in hosts and volume_backup.NAME not in apps
    for app in apps.values():
        for name, volume in app["volumes"].items():
            yield from backup_problems(app, name, has_backups)
            if volume["from"] not in ("", app["name"]):
                yield from borrowed(app, name, apps, hosts)
            elif len(hosts.get(app["name"], ())) > 1 and not volume["per_host"]:
                problem = f"is another directory on each of {', '.join(hosts[app['name']])}, so what one member writes is missing on the others"
                fix = f"Keep shared files in s3, or use a group with one host. If this is meant, write {name}: {{path: {volume['path']}, per_host: true}}."
                yield AppProblem(app["name"], f"volumes.{name}", None, problem, "one host, or per_host: true", "APP_VOLUME_APART", fix=fix)
    for one, other in itertools.combinations(apps.values(), 2):
        for name, volume in other["volumes"].items():
            if name in one["volumes"] and not volume["from"] and not one["volumes"][name]["from"] and same_image(one, other):
                problem = f"is not the directory that {one['name']} has by that name"
                fix = f"To share it, write {name}: {{path: {volume['path']}, from: {one['name']}}}. To keep two, write from: {other['name']}."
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


def backup_problems(app: App, name: str, has_backups: bool) -> t.Iterator[AppProblem]:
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
    elif volume["backup"] and not has_backups and not app["kubernetes"]:
        fix = f"Add the group backup, or write {name}: {{path: {volume['path']}, backup: false}}."
        accepted = f"a host in the group backup and no application named {volume_backup.NAME}, or backup: false"
        yield AppProblem(app["name"], key, None, "is not backed up", accepted, "APP_VOLUME_NO_BACKUP", fix=fix)


def image_volume_problems(app: App, declared: t.Iterable[str], hosts: t.Sequence[str]) -> t.Iterator[AppProblem]:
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
        else:
            continue
        accepted = "an application that lists the path in volumes or writable"
        yield AppProblem(app["name"], "image", None, f"declares the volume {path}, {problem}", accepted, "APP_IMAGE_VOLUME", fix=fix)


def database_problems(apps: Apps, providers: services.Providers, separate: t.Callable[[str], bool]) -> t.Iterator[AppProblem]:
    """``separate`` tells of a service whether each application has a database of its own by default."""
    servers: dict[tuple[str, str, str], list[Database]] = {}
    for app in apps.values():
        for provider, options in services.valid_options(app, providers):
            service, rule = provider["offers"]["name"], provider["offers"]["numbered"]
            if rule:
                chosen = options[rule["option"]]
                database = Database(app, numbered.name_of(app["data_name"], chosen, separate(service)), bool(chosen))
                for server in rule["spans"].get(options.get(rule["within"]), [options.get(rule["within"], "")]):
                    servers.setdefault((service, rule["option"], server), []).append(database)
    for (service, option, _server), databases in servers.items():
        for index, database in enumerate(databases):
            if problem := database_problem(database, databases[:index], f"uses.{service}.{option}"):
                yield problem


def database_problem(own: Database, earlier: t.Sequence[Database], key: str) -> AppProblem | None:
    name, number = own.app["name"], numbered.number_of(own.name)
    for other in earlier:
        if other.name != own.name and numbered.number_of(other.name) == number:
            problem = f"is database {number}, and so is that of {other.app['name']}"
            fix = f"Give the application that has no keys yet another name, or a free number from 1 to {numbered.FIRST_DERIVED - 1}."
            return AppProblem(name, key, own.name, problem, "a database of its own, or the same name in both", "APP_USES", fix=fix)
    unasked = [other.app["name"] for other in earlier if other.name == own.name == numbered.SHARED and not (own.stated and other.stated)]
    # An entry that extends another has asked for its database.
    extending = [other.app["name"] for other in earlier if other.app["extends"] == name]
    unasked = [each for each in unasked if each not in extending and not own.app["extends"]]
    if unasked:
        problem = f"is the shared database, so {name} and {', '.join(unasked)} see each other's keys and can take each other's jobs"
        fix = f"If that is meant, set {key} to {numbered.SHARED} in each. Otherwise set it to a name of its own, which starts empty."
        return AppProblem(name, key, None, problem, "a stated database", "APP_KEYS_SHARED", fix=fix)
    for other in earlier:
        if other.name != own.name and not (own.stated or other.stated) and same_image(own.app, other.app):
            problem = f"is not that of {other.app['name']}, which has the same image, so a job of one does not reach the other"
            fix = f"To share it, set {key} to {other.name}. To keep two, set it to {own.name}."
            return AppProblem(name, key, None, problem, "a stated database", "APP_KEYS_APART", fix=fix)
    return None
