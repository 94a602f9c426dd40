# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a service's volumes, bind mounts, secrets and configs."""

from __future__ import annotations

import os
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.volumes import name_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.git import git
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.image_files import is_below
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import SourceMount
from corrente.compose import links, stores
from corrente.compose.builds import CODE, context_of, has_code
from corrente.compose.container import declaration, declared_text
from corrente.compose.model import Mount, Service, Stack, Target, is_true, listed
from corrente.errors import Failure
from corrente.user_text import read_text
from corrente.variables import Secret
from corrente.yaml_tree import Template

MANIFEST = re.compile(r"package(-lock)?\.json|.*\.lock|Gemfile|requirements.*\.txt")
OF_THE_HOST = re.compile(r"/(dev|etc|lib|proc|run|sys|usr|var/run|var/lib/docker)(/|$)|/$")
# Directories with an application's settings, to which it may write too, and those that servers only read.
SETTINGS = re.compile(r"(/usr/local)?/etc/")
ONLY_READ = re.compile(
    r"/usr/share/nginx/|/docker-entrypoint|(/usr/local)?/etc/(nginx|caddy|apache2|httpd|haproxy|traefik|prometheus"
    r"|alertmanager|grafana|loki|promtail|mysql|postgresql|redis|rabbitmq|clickhouse-server|php|ssl|supervisor)(/|$)"
)
# What a build installs or compiles. In development a volume keeps the mount of the code from covering it.
DEPENDENCIES = re.compile(
    r".*/(\.?venv|\.virtualenvs|vendor|bundle|gems|(site|dist)-packages|__pycache__|\.next|\.nuxt|\.angular"
    r"|\.m2|\.gradle|deps|_build|target|obj|go/pkg)(/|$)"
)
SETTINGS_FILES = {".conf", ".ini", ".sh", ".sql", *CODE}
MOST_FILES = 20
SECRETS = "/run/secrets/"


def mount_of(given: t.Any, service: Service) -> Mount:
    if isinstance(given, dict):
        if (given.get("volume") or {}).get("subpath"):
            service.note(f"The subpath of {given['target']} is left out, so the whole volume is mounted.")
        return Mount(given["type"], given.get("source") or "", given["target"], is_true(given.get("read_only")))
    if ":" not in given:
        return Mount("volume", "", given)
    source, path, *options = re.split(r"(?<!^[A-Z]):", given)
    kind = "volume" if re.fullmatch(r"\w[\w.-]*", source) else "bind"
    return Mount(kind, source, path, "ro" in ",".join(options).split(","))


def add_file(source: pathlib.Path, path: str, service: Service, stack: Stack, target: Target) -> None:
    try:
        text = read_text(source)
    except Failure:
        service.note(f"{path} is left out, because its file is missing, too large or no text. Copy it into the image.")
        return
    links.collect(text, path, service, stack)
    service.texts[path] = text
    relative = os.path.relpath(source, target.root)
    content: str = Secret(text)
    if stack.is_secret("", text) or not re.fullmatch(r"(?!\.\./)[\w./ -]+", relative):
        service.note(f"{path} is an encrypted copy of {relative}, and does not follow its changes.")
    else:
        content = Template(f"{{{{ lookup('file', inventory_dir ~ '/../../{relative}', rstrip=false) }}}}")
    service.put("files", path, {"content": content, "executable": True} if os.access(source, os.X_OK) else content)


def choose_owners(stack: Stack) -> None:
    """A volume begins with the files of its owner's image. That is the first service to start that writes to it."""
    for name in stack.volumes.values():
        users = {each: each.entry["volumes"][name] for each in stack.apps if name in each.entry.get("volumes", {})}
        ranks = {}
        for user, options in users.items():
            waits = any(other.name in user.depends_on and not other.entry.get("once") for other in users)
            ranks[user] = ("read_only" in options, "once" in user.entry, waits)
        owner = min(ranks, key=ranks.__getitem__)
        for user, options in users.items():
            options.update({} if user is owner else {"from": owner.app})
            # With that key, the users that another image's root becomes can read the volume.
            owner.entry.update({"allow_root": True} if "allow_root" in user.entry else {})
    for service in stack.apps:
        for name, options in service.entry.get("volumes", {}).items():
            service.entry["volumes"][name] = options if len(options) > 1 else options["path"]


def add_volume(mount: Mount, service: Service, stack: Stack) -> None:
    source = os.path.normpath(stack.directory / mount.source) if mount.kind == "bind" else mount.source
    name = re.sub(r"[^A-Za-z0-9_.-]+", "-", os.path.basename(source))[:60].strip(".-") or name_for(mount.path)
    while name in stack.volumes.values():
        name += "_"
    name = stack.volumes.setdefault(source, name) if source else name
    if name in service.entry.get("volumes", {}):
        service.note(f"{mount.path} is left out: an application can mount the volume {name} only once.")
        return
    options: dict[str, t.Any] = {"read_only": True} if mount.read_only else {}
    given = stack.sections["volumes"].get(mount.source) or {}
    if declared := [key for key, value in given.items() if key not in ("name", "labels") and value != "local"]:
        service.note(f"Not translated, of the volume {name}: {', '.join(declared)}.")
    service.put("volumes", name, {"path": mount.path, **options})


def is_source_code(source: pathlib.Path, service: Service, stack: Stack, target: Target) -> bool:
    """A volume in its place would hide the code of each later release. What Git ignores is data."""
    directory = context_of(service, target.root)
    context = directory.resolve() if directory else None
    if stack.directory.resolve().is_relative_to(source) or (context and context.is_relative_to(source)):
        return True
    if not source.is_dir():
        return bool(context and source.is_relative_to(context) and MANIFEST.fullmatch(source.name))
    return has_code(source) and not git(str(source.parent), "check-ignore", "--", source.name)


def fits_files(mount: Mount, source: pathlib.Path, service: Service, stack: Stack) -> bool:
    """A few scripts that a finished image only reads need no build."""
    if "build" in service.entry or stack.directory.resolve().is_relative_to(source):
        return False
    is_read = mount.read_only or ONLY_READ.match(mount.path)
    return bool(is_read) and sum(file.is_file() for file in source.rglob("*")) <= MOST_FILES


def is_written(source: pathlib.Path, stack: Stack, target: Target) -> bool:
    """Whether an application has the directory as a place for its data."""
    for service in stack.apps:
        for kind, given, path, read_only in service.mounts:
            if kind != "bind" or read_only or (stack.directory / given).resolve() != source:
                continue
            # A missing directory has no settings to read.
            is_only_read = ONLY_READ.match(path) and (source.exists() or not SETTINGS.match(path))
            if not is_only_read and not is_source_code(source, service, stack, target):
                return True
    return False


def add_directory(mount: Mount, source: pathlib.Path, service: Service, stack: Stack, target: Target) -> None:
    """One of the project. It becomes a volume if an application writes to it, and read-only files otherwise."""
    is_settings = SETTINGS.match(mount.path)
    # An empty volume would be of no use to a reader of settings.
    reads_settings = mount.read_only and (is_settings or "conf" in mount.path)
    is_volume = is_written(source, stack, target) and not reads_settings
    if is_volume:
        add_volume(mount, service, stack)
        if not is_settings:
            service.bound[mount.path] = os.path.relpath(source, target.root.resolve())
            return
    files = sorted(file for file in source.rglob("*") if file.is_file())
    if not 0 < len(files) <= MOST_FILES:
        if not is_volume:
            service.note(f"The mount of {mount.source} at {mount.path} is left out. Copy its files into the image.")
        return
    for file in files:
        add_file(file, os.path.join(mount.path, file.relative_to(source)), service, stack, target)
    service.remark(f"{mount.path} has the files that {mount.source} has now. Add later ones to `files`.")
    if is_volume:
        advice = "Remove from `files` each that the application changes, and copy it into the volume."
        service.note(f"The present files of {mount.source} are read-only `files` inside the volume. {advice}")
    elif any(is_written(each, stack, target) for each in (source, *source.parents)):
        service.note(f"{mount.path} has the present files of {mount.source}, not what an application writes there.")
    elif not mount.read_only and not mount.path.startswith("/docker-entrypoint"):
        service.note(f"What is written below {mount.path} is lost at each release. To keep it, add a volume.")


def add_bind(mount: Mount, service: Service, stack: Stack, target: Target) -> None:
    source = (stack.directory / mount.source).resolve()
    is_own = mount.source.startswith(".") or source.is_relative_to(stack.directory.resolve())
    shown = f"The mount of {mount.source} at {mount.path} is left out"
    if not is_own and (mount.read_only or OF_THE_HOST.match(mount.source) or source.suffix):
        service.note(f"{shown}: an application has no access to the host's files.")
    elif not is_own:
        add_volume(mount, service, stack)
    elif is_source_code(source, service, stack, target) and not fits_files(mount, source, service, stack):
        service.from_image.add(os.path.normpath(mount.path))
        service.source_mounts.append(SourceMount(os.path.relpath(source, target.root.resolve()), mount.path))
    elif source.is_file() or (source.suffix and not source.exists()):
        add_file(source, mount.path, service, stack, target)
        if not mount.read_only:
            is_settings = ONLY_READ.match(mount.path) or source.suffix in SETTINGS_FILES
            say = service.remark if is_settings else service.note
            say(f"What the application writes to {mount.path} needs a volume: files are read-only.")
    else:
        add_directory(mount, source, service, stack, target)


def has_dependencies(mount: Mount, service: Service) -> bool:
    is_installed = "build" in service.entry and mount.kind == "volume" and DEPENDENCIES.match(mount.path)
    return bool("node_modules" in mount.path or is_installed)


def volumes(service: Service, stack: Stack, target: Target) -> None:
    mounts = service.mounts + [Mount("tmpfs", "", given.partition(":")[0]) for given in listed(service.take("tmpfs"))]
    for mount in {os.path.normpath(each.path): each for each in mounts}.values():
        if mount.kind == "tmpfs":
            if mount.path != "/tmp":
                service.entry.setdefault("writable", []).append(mount.path)
        elif mount.kind not in ("volume", "bind") or not mount.path.startswith("/"):
            service.note(f"The mount at {mount.path} is left out, so the image's files are used.")
        elif has_dependencies(mount, service):
            service.from_image.add(os.path.normpath(mount.path))
            service.remark(f"The mount at {mount.path} is left out, so each release has its image's dependencies.")
        elif mount.kind == "bind":
            add_bind(mount, service, stack, target)
        else:
            add_volume(mount, service, stack)
    for place, source in enumerate(service.source_mounts):
        inside = [each.path for each in mounts if is_below(each.path, [source.path]) and each.path != source.path]
        service.source_mounts[place] = source._replace(covered=inside)


def content_of(section: str, name: str, service: Service, stack: Stack) -> str | None:
    for other in stack.services:
        for variable, value in other.environment.items() if other.kind else ():
            if variable.endswith("PASSWORD_FILE") and value == SECRETS + name and stores.use(service, other):
                return stores.reference(other, "password")
    return declared_text(declaration(section, name, service, stack), stack)


def secrets_and_configs(service: Service, stack: Stack, target: Target) -> None:
    for section, directory in (("secrets", SECRETS), ("configs", "/")):
        for given in listed(service.take(section)):
            options = given if isinstance(given, dict) else {"source": given}
            name = options["source"]
            path = os.path.join(directory, options.get("target") or name)
            if others := sorted(set(options) - {"source", "target"}):
                service.note(f"Not translated, of {path}: {', '.join(others)}.")
            if section == "configs" and (file := declaration(section, name, service, stack).get("file")):
                add_file(stack.directory / file, path, service, stack, target)
            elif (content := content_of(section, name, service, stack)) is None:
                service.note(f"{path} is left out, because it is external or not set. Add it to secret_files or files.")
            else:
                links.collect(content, path, service, stack)
                service.texts[path] = content
                key = "secret_files" if path.startswith(SECRETS) else "files"
                service.put(key, path.removeprefix(SECRETS), content)
