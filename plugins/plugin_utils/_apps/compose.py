# SPDX-License-Identifier: GPL-3.0-or-later
"""The Compose files and secret files of an application's release. Pure.

A member is the application's containers and, where it has a port or needs one, a proxy. The application is started by a launcher, which runs in the host's
static BusyBox and puts the secret files into the environment. So the image needs no shell, and the engine never sees a secret.
"""

from __future__ import annotations

import dataclasses
import hashlib
import posixpath
import re
import typing as t

import yaml

from ...module_utils._base import port_check
from ...module_utils._release.assets import image_id
from ...module_utils._release.model import LABEL_APP, LABEL_RELEASE, LABEL_TIER
from ...module_utils._release.on_disk import FROM_IMAGE, MOUNTED
from . import boot, external, links, references, services, singleton, volumes
from .image import ImageConfig
from .spec import App
from .tier import PROXY_MEMORY_MIB

# Runs the proxy, and an image whose own user is root. Its group may read the release's secrets and write the volumes.
UID = 10100
BUSYBOX = "/.platform/busybox"
LAUNCHER = [BUSYBOX, "sh", "/.platform/launch.sh"]
# What programs that start as root use to set up their files and become another user.
ROOT_CAPABILITIES = ["CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID"]
PROXY_PORT = 8443
PROXY_CHECK = ["wget", "-q", "-Y", "off", "-O", "/dev/null", "http://127.0.0.1:8405/live"]
CHECK_SECONDS = {"interval": 30, "start_period": 60, "start_interval": 1, "timeout": 5}
# The same as __platform_shared_shim. The application's own containers keep their own shims.
SHARED_SHIM = "io.containerd.runc.v2.group=novacorrente"
# With platform_light_idle, where the check cannot fail or the healer asks the port.
RARE_CHECK_SECONDS = {**CHECK_SECONDS, "interval": 240}
# Between the first checks of a web application's containers: with its own command, and with BusyBox's.
OWN_START_MS, WEB_START_MS = 200, 50
CONFINED = {"init": True, "cap_drop": ["ALL"], "security_opt": ["no-new-privileges:true"]}
SHARED_MOUNTS = [
    # Not in the short form, with which the engine makes a directory where the package is missing.
    {"type": "bind", "source": "/usr/bin/busybox", "target": BUSYBOX, "read_only": True},
    "./config/launch.sh:/.platform/launch.sh:ro",
    "./config/ca.crt:/.platform/ca.crt:ro",
]

Service = dict[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Member:
    """An application on one host. ``uses`` has the fields of each service, ``proxy_image`` is empty where it needs no proxy.

    ``tokens`` are those that its callers may show, and empty where it takes requests from anyone.
    """

    app: dict[str, t.Any]
    image: ImageConfig
    host: str
    address: str
    domain: str
    providers: services.Providers
    uses: t.Mapping[str, services.Fields]
    proxy_image: str
    check_factor: int = 1
    tokens: t.Sequence[str] = ()
    data_names: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    light_idle: bool = False

    @property
    def proxied(self) -> list[str]:
        return services.proxied(self.app, self.providers)

    @property
    def aliases(self) -> list[str]:
        """The host names of what the proxy offers."""
        return [*self.service_aliases, *(name for link in self.links for name in link["names"])]

    @property
    def service_aliases(self) -> list[str]:
        return [services.alias_of(self.providers[name]["offers"]) for name in self.proxied]

    @property
    def links(self) -> list[links.Link]:
        return list(links.links_of(self.app, self.providers).values()) if self.proxy_image else []

    @property
    def volumes(self) -> dict[str, volumes.Volume]:
        """``from`` is the directory of each, which is its owner's data name."""
        found = {**volumes.of_image(self.app, self.image.volumes), **self.app["volumes"]}
        for name, volume in found.items():
            owner = volume["from"] or self.app["name"]
            found[name] = {**volume, "from": self.data_names.get(owner, owner)}
        return found

    @property
    def user(self) -> str:
        """Empty where the platform's own user takes the place of the image's root."""
        root = "root" if self.app["allow_root"] else ""
        return str(self.app["user"] or (root if is_root(self.image.user) else self.image.user))

    @property
    def unnamed_user(self) -> str:
        """uid:gid, if the user is a number that the image may not know."""
        uid, _colon, gid = (self.user or f"{UID}:{UID}").partition(":")
        replaced = {"/etc", "/etc/passwd", "/etc/group"} & {*self.app["files"], *self.app["writable"], *(each["path"] for each in self.volumes.values())}
        return f"{uid}:{gid if gid.isdecimal() else 0}" if uid.isdecimal() and not is_root(uid) and not replaced else ""

    @property
    def values(self) -> dict[str, str]:
        """What each reference stands for."""
        own = {"domain": self.domain, "host": self.host}
        templates = references.templates_of(self.app["uses"], self.providers)
        found = {name: services.fill(template, self.uses.get(name.partition(".")[0], own)) for name, template in templates.items()}
        return {**found, **external.values_of(self.app["external"])}


def names_of(app: App) -> list[str]:
    """Services of the application's containers."""
    return ["app", *(f"app{number}" for number in range(2, app["replicas"] + 1))]


def literal(value: t.Any) -> t.Any:
    """Users' text, which Compose must not take for its own variables."""
    return [literal(item) for item in value] if isinstance(value, list) else value.replace("$", "$$")


def environment_of(member: Member) -> tuple[dict[str, str], dict[str, str]]:
    """The plain and the secret variables."""
    hidden, values = references.secret_names(member.app, member.providers), member.values
    plain: dict[str, str] = {}
    secret = filled_in(member, member.app["secrets"])
    for name, value in member.app["env"].items():
        (secret if references.is_secret(value, hidden) else plain)[name] = references.expand(value, values)
    return plain, secret


def filled_in(member: Member, texts: t.Mapping[str, str]) -> dict[str, str]:
    values = member.values
    return {name: references.expand_known(text, values) for name, text in texts.items()}


def mounted_files(member: Member) -> dict[str, tuple[str, str]]:
    """Path in the container and content, by the file's name in the release."""
    found, files = {}, dict(member.app["files"])
    # A program that goes from root to a user of its own leaves the group that may read the directory of secrets.
    for name, content in member.app["secret_files"].items() if member.app["allow_root"] else ():
        files[f"/run/secrets/{name}"] = {"content": content, "executable": False}
    for path, file in files.items():
        readable = re.sub(r"[^\w.-]", "_", posixpath.basename(path), flags=re.ASCII)[:64]
        # The module release tells by the ending whether a file can be run.
        name = f"{readable}-{hashlib.sha256(path.encode()).hexdigest()[:8]}{'.sh' if file['executable'] else ''}"
        # Ansible's to_bytes turns the surrogates back into the bytes that are no UTF-8.
        copied = file.get("data", b"").decode("utf-8", "surrogateescape")
        found[name] = (path, copied or references.expand_known(file["content"], member.values))
    return found


def bind(source: str, target: str) -> dict[str, t.Any]:
    """Not the short form, with which the engine makes a directory where the file is missing."""
    return {"type": "bind", "source": source, "target": target, "read_only": True}


def mounts_of(member: Member, has_secrets: bool) -> list[t.Any]:
    app = member.app
    mounts = [*SHARED_MOUNTS, *(volumes.mount_of(app["name"], name, volume) for name, volume in member.volumes.items())]
    mounts += ["./secrets/shared/env:/.platform/env:ro"] if has_secrets else []
    mounts += ["./secrets/shared/files:/run/secrets:ro"] if app["secret_files"] and not app["allow_root"] else []
    mounts += [bind(f"./{MOUNTED}/{name}", path) for name, (path, _content) in mounted_files(member).items()]
    mounts += [bind(f"./{FROM_IMAGE}/{name}", f"/etc/{name}") for name in ("passwd", "group") if member.unnamed_user]
    return mounts


def from_image(member: Member) -> dict[str, t.Any]:
    """The option of that name of the module release."""
    name = member.app["name"]
    return {
        "image": member.image.reference,
        "volumes": [{"directory": volumes.directory_of(name, key, volume), "path": volume["path"]} for key, volume in member.volumes.items()],
        "as_root": bool(member.user) and is_root(member.user),
        "open_volumes": member.app["allow_root"],
        "user": member.unnamed_user,
        "assets": member.app["assets"],
    }


def is_root(user: str) -> bool:
    return user.partition(":")[0] in ("", "0", "root")


def command_of(member: Member, command: list[str] | None) -> list[str]:
    """All words of the process, as the engine would put them together."""
    entrypoint = member.app["entrypoint"]
    if entrypoint is not None:
        return [*entrypoint, *(command or ())]
    return [*member.image.entrypoint, *(member.image.command if command is None else command)]


def health_check(member: Member, words: list[str], may_be_rare: bool) -> dict[str, t.Any]:
    chosen = RARE_CHECK_SECONDS if member.light_idle and may_be_rare else CHECK_SECONDS
    times = {name: f"{seconds * member.check_factor}s" for name, seconds in chosen.items()}
    if member.app["kind"] == "web":
        # The proxy, not this check, decides when it gets requests. A release waits for it twice.
        milliseconds = OWN_START_MS if member.app["health_command"] else WEB_START_MS
        times["start_interval"] = f"{milliseconds * member.check_factor}ms"
    return {"test": ["CMD", BUSYBOX, *words], **times, "retries": 3}


def scratch_mib(app: App) -> int:
    return int(app["scratch_mib"] or max(4, app["memory_mib"] // 2))


def app_service(member: Member, words: list[str]) -> Service:
    app = member.app
    plain, secret = environment_of(member)
    user = member.user
    scratch = f"size={scratch_mib(app)}m,mode=1777,exec"
    # Compose polls twice a second, so it waits for the proxy only if the application connects through it.
    awaited = "service_healthy" if member.proxied else "service_started"
    # In a slot both start at the same time, and the module release stops them in order.
    waits = member.proxy_image and (member.proxied or not app["starts_first"])
    return {
        **CONFINED,
        "image": member.image.reference,
        "entrypoint": LAUNCHER,
        "command": literal(words),
        "user": user or f"{UID}:{UID}",
        "group_add": [str(UID)],
        "cap_add": sorted({*app["capabilities"], *(ROOT_CAPABILITIES if user and is_root(user) else ())}),
        "read_only": app["read_only"],
        "tmpfs": [f"{path}:{scratch}" for path in dict.fromkeys(["/tmp", *app["writable"]]) if path not in volumes.paths_of(app)],
        "volumes": mounts_of(member, bool(secret)),
        # The image has no home for the platform's user.
        "environment": {name: literal(value) for name, value in {**({} if user else {"HOME": "/tmp"}), **plain}.items()},
        "mem_limit": f"{app['memory_mib']}m",
        "cpus": app["cpus"],
        "pids_limit": 1024,
        "stop_grace_period": f"{app['stop_seconds']}s",
        # Instead of the image's, which may need curl or ask a port that a worker does not have. Compose stops waiting as soon as such a container exits.
        "healthcheck": health_check(member, ["true"], may_be_rare=not app["health_command"]),
        # Compose stops them in the other order, so the application has its services to the end.
        **({"depends_on": {"proxy": {"condition": awaited}}} if waits else {}),
        # RabbitMQ and others keep their data under the host's name.
        **({"hostname": app["data_name"].replace("_", "-")} if app["stateful"] else {}),
        **networking(member),
    }


def networking(member: Member, aliases: t.Sequence[str] = ()) -> Service:
    """The keys by which an application's container finds the others."""
    further, overriding = links.further_networks(member.links), links.overriding(member.links)
    found: Service = {"external_links": overriding} if overriding else {}
    if further or aliases:
        found["networks"] = {links.DEFAULT: {"aliases": list(aliases)}, **{name: {} for name in further}}
    return found


def proxy_service(member: Member, inbound: bool, is_watched: bool) -> Service:
    """The healer asks one that ``is_watched``, so the engine may check it rarely."""
    files = ["-f", "/etc/platform/proxy.cfg", *(["-f", "/etc/platform/inbound.cfg"] if inbound else [])]
    mounts = [*SHARED_MOUNTS, "./config/proxy:/etc/platform:ro"]
    mounts += ["./secrets/proxy:/.platform/env:ro"] if member.proxied or member.tokens else []
    mounts += ["../../live/tls:/live/tls:ro"] if inbound else []
    aliases = links.proxy_aliases(member.links)
    aliases[links.DEFAULT] = [*member.service_aliases, *aliases.get(links.DEFAULT, ())]
    assets = inbound and member.app["assets"]
    mounts += ["../../assets:/assets:ro"] if assets else []
    return {
        **CONFINED,
        "image": member.proxy_image,
        "entrypoint": LAUNCHER,
        "command": ["haproxy", "-db", *files],
        "user": f"{UID}:{UID}",
        "read_only": True,
        "volumes": mounts,
        **({"environment": {"PLATFORM_IMAGE": image_id(member.image.reference)}} if assets else {}),
        "networks": {network: {"aliases": names} for network, names in aliases.items()},
        "mem_limit": f"{member.app.get('proxy_memory_mib', PROXY_MEMORY_MIB)}m",
        "pids_limit": 32,
        # More than a container's usual weight. A proxy that waits for a processor takes its own late handshakes
        # for dead services, and closes working connections. It has one thread, so it takes one core at most.
        "cpu_shares": 8192,
        # The application has stopped by then.
        "stop_signal": "SIGTERM",
        "healthcheck": health_check(member, PROXY_CHECK, may_be_rare=is_watched),
    }


def after_services(member: Member, service: Service, kind: str) -> Service:
    """The service with a wait for what it uses. ``kind`` is boot.sh's first argument."""
    checks = boot.checks_of(member.app, member.providers, member.uses)
    if not checks:
        return service
    entrypoint = [BUSYBOX, "sh", boot.SCRIPT, kind, str(boot.SECONDS * member.check_factor), *checks, "--"]
    return {**service, "entrypoint": entrypoint, "volumes": [*service["volumes"], *boot.MOUNTS]}


def only_if_active(service: Service, has_check: bool) -> Service:
    """Returns the service of a singleton, whose standbys only wait. ``has_check`` is true with a health_command."""
    script = [BUSYBOX, "sh", singleton.SCRIPT]
    found = {**service, "entrypoint": [*script, "start", *service["entrypoint"]]}
    if has_check:
        test = ["CMD", *script, "check", *service["healthcheck"]["test"][1:]]
        found["healthcheck"] = {**service["healthcheck"], "test": test}
    return {**found, "volumes": [*service["volumes"], *singleton.MOUNTS]}


def member_services(member: Member) -> dict[str, Service]:
    """What runs all the time."""
    app = member.app
    service = after_services(member, app_service(member, command_of(member, app["command"])), "member")
    if app["health_command"]:
        service["healthcheck"]["test"] = ["CMD", *LAUNCHER, *literal(app["health_command"])]
    if seconds := app["health_command_seconds"]:
        service["healthcheck"]["timeout"] = f"{seconds * member.check_factor}s"
    if app["singleton"] and app["kind"] == "worker":
        service = only_if_active(service, bool(app["health_command"]))
    own = [name for name in app["names"] if name not in member.aliases and not links.OWN_NAME.fullmatch(name)]
    # While a container is away the engine asks other name servers for its name, and none of them knows this one.
    found = {name: {**service, **networking(member, [f"{name}.invalid", *own])} for name in names_of(app)}
    if app["kind"] == "job" or app["once"]:
        # Between two runs a container only holds the image, and shows that the command is there.
        waiting = {key: value for key, value in found["app"].items() if key != "depends_on"}
        found = {"app": {**waiting, "entrypoint": [*LAUNCHER, "--wait"]}}
    elif member.proxy_image:
        found["proxy"] = proxy_service(member, app["kind"] == "web", is_watched=True)
    if app["kind"] == "web":
        found["proxy"]["ports"] = [f"{member.address}:{'${SLOT_PORT}' if app['starts_first'] else app['slots']['a']}:{PROXY_PORT}"]
    labels = {LABEL_TIER: app["name"], LABEL_RELEASE: "${RELEASE_ID}", LABEL_APP: app["name"]}
    if app["health"]:
        # For `corrente logs`, which hides the checks.
        labels["novacorrente.health"] = literal(app["health"])
    found = {name: {**service, "restart": "unless-stopped", "labels": labels} for name, service in found.items()}
    if "proxy" in found and member.light_idle:
        found["proxy"].update(annotations=[SHARED_SHIM], labels={**labels, **check_label(found["proxy"])})
    return found


def check_label(proxy: Service) -> dict[str, str]:
    """Tells the healer how to ask a proxy that the engine checks rarely."""
    if "ports" in proxy:
        return {port_check.LABEL: "tls://" + proxy["ports"][0].removesuffix(f":{PROXY_PORT}")}
    return {port_check.INNER_LABEL: PROXY_CHECK[-1].replace("127.0.0.1", port_check.ADDRESS)}


def once_services(member: Member, command: list[str] | None) -> dict[str, Service]:
    """What runs a command to its end, in a Compose project of its own. It has no labels, so it is not taken for a part of the member."""
    found = {"app": app_service(member, command_of(member, command))}
    if member.proxy_image:
        found["proxy"] = proxy_service(member, inbound=False, is_watched=False)
    return found


class Dumper(yaml.SafeDumper):
    """Writes no anchors, since a plan compares the files line by line. Quotes all texts that another YAML version could take for a number."""

    def ignore_aliases(self, data: t.Any) -> bool:
        return True

    def represent_text(self, data: str) -> yaml.Node:
        return self.represent_scalar("tag:yaml.org,2002:str", data, style=None if data[:1].isalpha() and data.isascii() and data.isprintable() else '"')


Dumper.add_multi_representer(str, Dumper.represent_text)
Dumper.add_representer(str, Dumper.represent_text)


def document(found: t.Mapping[str, Service]) -> str:
    project: dict[str, t.Any] = {"services": dict(found)}
    if further := found["app"].get("networks", {}).keys() - {links.DEFAULT}:
        project["networks"] = {name: {"internal": True} for name in further}
    return "# Managed by novacorrente.platform, role app.\n" + yaml.dump(project, Dumper=Dumper, width=10**6)


def own_files(member: Member) -> dict[str, str]:
    """The secrets and files that the application's container mounts, by their path in the release."""
    files = {f"secrets/shared/env/{name}": value for name, value in environment_of(member)[1].items()}
    files.update({f"secrets/shared/files/{name}": value for name, value in filled_in(member, member.app["secret_files"]).items()})
    files.update({f"{MOUNTED}/{name}": content for name, (_path, content) in mounted_files(member).items()})
    return files


def files_of(member: Member) -> dict[str, str]:
    """The generated files of the release, by path. Those below secrets/shared can be read by the group, whatever user the image has."""
    app = member.app
    files = {"compose.yml": document(member_services(member))}
    if app["before_deploy"]:
        files["before_deploy.yml"] = document(once_services(member, app["before_deploy"]))
    if app["once"]:
        files["before_deploy.yml"] = document(once_services(member, app["command"]))
    for key in app["step_commands"]:
        files[f"{key}.yml"] = document(once_services(member, app[key]))
    if app["kind"] == "job" or app["once"]:
        # A run that was due while the host was off is made up at the boot.
        run = once_services(member, app["command"])
        files["job.yml"] = document({**run, "app": after_services(member, run["app"], "job")})
    files.update(own_files(member))
    files.update({f"secrets/proxy/PLATFORM_TOKEN_{number}": token for number, token in enumerate(member.tokens, 1)})
    # Each password by itself too, so that it is known and taken out of logs.
    files.update({f"secrets/proxy/{services.password_variable(name)}": fields["password"] for name, fields in member.uses.items()})
    files.update({f"secrets/external/{name}": each.password for name, each in app["external"].items() if each.password})
    return {f"release/{path}": content for path, content in files.items()}
