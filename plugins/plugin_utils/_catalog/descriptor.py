# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema of a tier descriptor, the file meta/tier.yml of a role. It is an argument spec, so Ansible's own validator checks it.

Private to this collection.
"""

from __future__ import annotations

import copy
import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

Spec = dict[str, dict[str, t.Any]]


def text(description: str, default: str = "", **more: t.Any) -> dict[str, t.Any]:
    return {"type": "str", "default": default, "description": description, **more}


def flag(description: str, default: bool = False) -> dict[str, t.Any]:
    return {"type": "bool", "default": default, "description": description}


def whole(description: str, default: int = 0) -> dict[str, t.Any]:
    return {"type": "int", "default": default, "description": description}


def names(description: str, *default: str) -> dict[str, t.Any]:
    return {"type": "list", "elements": "str", "default": list(default), "description": description}


def table(description: str) -> dict[str, t.Any]:
    return {"type": "dict", "default": {}, "description": description}


def section(description: str, options: Spec) -> dict[str, t.Any]:
    """A dictionary that every entry has, with the defaults of its keys."""
    return {"type": "dict", "default": {}, "options": options, "description": description}


def optional(description: str, options: Spec) -> dict[str, t.Any]:
    """A dictionary that is None where the descriptor leaves it out."""
    return {"type": "dict", "options": options, "description": description}


def rows(description: str, options: Spec) -> dict[str, t.Any]:
    return {"type": "list", "elements": "dict", "default": [], "options": options, "description": description}


def required(kind: str, description: str) -> dict[str, t.Any]:
    return {"type": kind, "required": True, "description": description}


MEMBERS: Spec = {
    "minimum": whole("Fewest members that validation accepts without an accepted risk.", 1),
    "noun": text("Last word of the validation code for too few members, such as `NODES`.", "HOSTS"),
    "why": text("Why it needs that many members, for the validation message.", "one of them may be lost or under maintenance at any time"),
    "fixed": flag("Its members are fixed at the first start, so remove_host.yml refuses their hosts."),
    "loss": text("What stops working if its members are lost, for `corrente doctor`. By default its title."),
    "first_only": flag("Only its first member is used, so the others do not take over if that one is lost."),
}

VERSIONS: Spec = {
    "oldest": required("str", "Oldest supported version, such as `7.0`."),
    "newest": required("str", "Newest supported version. Parts that are left out may have any value: `8` includes 8.2.1."),
}

ENABLED: Spec = {
    "variable": required("str", "Boolean variable of the inventory, read for each host of the group."),
    "default_with": names("Where the variable is not set, the tier runs if the inventory has all these tiers and no application replaces one."),
    "default": flag("False where the tier runs only if the variable, or its default in the role platform, is true.", True),
    "with_images": flag("The tier runs only where platform_images has its images, so an inventory may lack them."),
    "unless": text("The tier does not run where this variable has a value."),
}

PORT: Spec = {
    "port": required("int", "TCP port on the tier's hosts."),
    "purpose": text("What answers there, for messages."),
    "variable": text("Variable that replaces the number: a port, or host:port."),
    "from": names(
        "Who may connect: tiers or groups, `self` (the tier's own hosts), `clients` (hosts of the tiers that use it), `operations` "
        "(platform_operations_networks), `containers` (on the same host), `platform` (all hosts) or `any`."
    ),
    "to": text("Address that they may connect to: the host's `own`, the virtual one (`vip`), or by default both.", choices=["", "own", "vip"]),
    "leaving": flag("A host that left the tier's group keeps this rule until the tier's directory on it is removed."),
    "tls": flag("The port shows the tier's certificate. A rotation of the CA checks it."),
    "monitored": flag("Prometheus checks that the port answers, and when its certificate expires. The port of a slot must answer backend.health."),
    "people": flag("Viewers and deployers may connect from their shells. Only for a port that asks for a password."),
    "on_demand": flag("With platform_light_idle its server stops between requests, so monitoring checks it rarely."),
}

CERTIFICATE: Spec = {
    "usages": names("Extended key usages.", "serverAuth"),
    "domain": flag("The certificate also names platform_domain and the host names of all routes."),
    "virtual_address": flag("The certificate also names platform_vip."),
}

UPDATE: Spec = {
    "slots": table("Host ports of the slots a and b, where a new release starts beside the old one. 0 is a slot without a port."),
    "together": flag("All members restart at once for a new release."),
    "canary": flag("The first new member is compared with the others before they follow."),
    "check_reload": flag("The gate is asked after a reload too, and a failure restores the files from before. For live files that come from outside."),
    "tested": flag("For an application: a new release must pass a test on a copy of its data."),
    "singleton": flag("For an application on hosts: its command runs on one host, and the other members are standbys."),
    "checks_data": flag("The hook migrate checks whether a release fits the data. A dry run skips that check, and says so."),
    "drain_first": flag("The drain may take long, so maintenance drains the member before it asks the gates of the host's tiers."),
    "outage": text("What the plan announces if a member's restart is an outage although others run."),
    "holds": text("What the plan calls a member that the hook leader reports.", "leader"),
    "renewal": text("How a member takes up a renewed certificate in certificates.yml.", "reload", choices=["reload", "restart"]),
    "downgrade": text(
        "Whether an older server can open the data: `always`, `never`, or while it is `compatible` with the feature compatibility version that the gate sees.",
        "always",
        choices=["always", "never", "compatible"],
    ),
    "refused": rows(
        "Differences between two releases that the plan always refuses.",
        {"difference": required("str", "The difference, as the plan names it."), "advice": required("str", "Why, and what to do.")},
    ),
}

FINDING: Spec = {
    "code": required("str", "Code of a finding of the gate."),
    "advice": text("What to do, where the plan is refused for it."),
    "refuses": flag("The plan is refused for it under every policy."),
    "fixed": flag("A rollout fixes it, as it makes all members equal."),
    "follows": text("The tier (`self`, or a name) whose stopped members cause this finding. It does not block a rollout that starts them."),
    "unrelated": flag("The finding is not caused by a release. It can stop a rollout, but causes no rollback."),
}

GATE: Spec = {
    "scope": text("`cluster`: one member answers for all. `member`: each answers for itself.", "cluster", choices=["cluster", "member"]),
    "not_before": flag("The gate gets the option not_before after a switch, so that it does not take the old process for the new one."),
    "start_time": flag("The gate can tell when a member started, so it gets not_before after a reboot. not_before implies this."),
    "findings": rows("How the plan treats findings of the gate. Others count by their verdict.", FINDING),
}

ROUTE: Spec = {
    "path": required("str", "Path prefix. It matches whole segments."),
    "host": text("Host name, which may begin with `*.`. By default the platform's own names."),
    "exact": flag("Only this path matches, and nothing below it."),
    "websocket": flag("Connections may be upgraded."),
    "login": flag("Requests carry passwords: they have the lower rate limit edge_auth_rate, and answers are not compressed."),
    "hidden": flag("The edge answers 404 instead of passing the request on."),
    "redirect": text("The edge answers 308 with this host name and the request's path, or with this URL or path."),
    "strip": flag("The edge takes `path` off, and names it in X-Forwarded-Prefix."),
    "guarded": flag("For an application: the edge asks for one of its `logins`."),
    "allow": names("For an application: the edge answers 403 to clients outside these networks."),
}

STREAM: Spec = {
    "port": required("int", "TCP port of the edge, open to everyone."),
    "alpn": required("str", "The protocol name in TLS by which the member tells these connections from requests."),
}

BACKEND: Spec = {
    "name": text("Name of the backend in HAProxy. By default the tier's."),
    "mode": text("`http` for routes, `tcp` for a port on the virtual address.", "http", choices=["http", "tcp"]),
    "port": whole("Port of members without slots. In mode tcp also the port on the virtual address."),
    "health": text("Path on which a member answers 200 over TLS while it takes requests.", "/"),
    "through": text("A public path that checks an edge member's update. If it answered 200 through that member before, it must do so afterwards."),
    "timeout_seconds": whole("Seconds that a member may take for an answer.", 15),
    "max_body_mib": whole("Largest request body. By default edge_max_body_mib."),
    "headers": text("`api` replaces the security headers by strict ones. `own` keeps the tier's.", "own", choices=["own", "api"]),
    "retry_errors": flag("GET, HEAD and OPTIONS requests that get 500, 502 or 503 are repeated on another member."),
    "retry": flag("A request that a member has received may be repeated on another one.", True),
    "grpc": flag("Requests are gRPC calls, passed on in HTTP/2."),
    "sticky": text("A visitor stays on one member, recognised by a `cookie` or by the `address`.", choices=["", "cookie", "address"]),
    "assets": flag("A member answers 425 for a script or style sheet that it lacks, and the edge asks another one."),
    "maintenance": flag("The edge answers its routes with a maintenance page, except for operators and the probe."),
    "streams": rows("TCP connections that the edge passes to the members, on the port of their requests.", STREAM),
}

AGENT: Spec = {
    "name": required("str", "Name of its certificate, and its label `tier` in metrics."),
    "port": whole("TLS port on each host's own address. 0 for an agent that does not listen."),
    "purpose": text("What answers there, for messages."),
    "from": names("Who may connect, as in ports[].from. By default the tier's hosts."),
    "usages": names("Extended key usages of its certificate.", "serverAuth"),
    "units": names("Its systemd units, or patterns of them. remove_host.yml disables them."),
}

EXTRA: Spec = {
    "when": required("str", "Boolean variable, as the tier's first host or else the defaults of the role platform have it."),
    "ports": {"type": "list", "elements": "dict", "default": [], "description": "Further entries of `ports`."},
    "usages": names("Further entries of `certificate.usages`."),
    "in_reserve": {
        "type": "bool",
        "default": False,
        "description": "The limits in `memory` are not counted, as the member fits into platform_memory_reserve_mib.",
    },
    "alerts": {"type": "list", "elements": "dict", "default": [], "description": "Further entries of `alerts`."},
}

COLLECTOR: Spec = {
    "driver": {
        **required("str", "How the server is asked. `relay` passes on what it serves at /metrics without TLS."),
        "choices": ["minio", "mongodb", "neo4j", "nginx", "redis", "relay"],
    },
    "ports": {**required("dict", "Ports by the name of their server, which becomes the label `server` where there are several.")},
    "service": text("For `relay`: the Compose service whose own address is asked. By default 127.0.0.1 is."),
    "replicas": whole("For `relay`: how many such services there are. The second of `app` is `app2`.", 1),
    "keep": text("For `relay`: a regular expression for the names of the metrics that are passed on.", ".*"),
}

HEALING: Spec = {
    "enabled": flag("Containers that stay unhealthy are restarted.", True),
    "handshake": whole("A port of its only container that must finish a TLS handshake, where the container's own health check misses a hang."),
    "votes": text("Variable that is 0 on members that do not count for the quorum."),
}

METRICS: Spec = {
    "path": text("Path of the metrics.", "/metrics"),
    "port": whole("Port of the metrics. By default the ports of both slots, or else the tier's first port."),
    "further_ports": {"type": "list", "elements": "int", "default": [], "description": "More ports with metrics. Their series have the label `port`."},
    "version": text("A query whose label `version` is that of its server, for the entry page."),
    "job": text("Name of the job in Prometheus. By default the tier's."),
}

NEED: Spec = {
    "name": required("str", "Name of the variable."),
    "with": names("It is needed only where the inventory has one of these tiers. By default it is always needed."),
}

VALIDATION: Spec = {
    "requires": names("Tiers that it cannot run without. A tier with routes requires the edge without saying so."),
    "variables": rows("Variables and secrets that its hosts need, beside those that its argument specs require.", NEED),
    "rule": text("Further checks that this collection has: the function check_<rule> in plugins/plugin_utils/_validation/<rule>.py."),
    "stoppable": flag("A member must be stopped when its host leaves the tier. False if it must run until the cluster has removed it.", True),
    "processes": names("Names of its processes outside containers, at most 15 characters each. Validation accepts that they listen on its ports."),
}

PROBE_KIND: Spec = {
    "name": required("str", "A kind of request that the probe's client has. Its settings come from the role's templates/probe.yml.j2."),
    "through": names("Other tiers or applications that the request needs. Without one of them it is not sent."),
    "also_through": names("Tiers that the request goes through where the inventory has them."),
    "writes_through": text("An application whose `probe_session` must have a `write`, with which the request begins."),
    "budget": table("What a rollout may cause: `failed` requests, and the longest `gap` in seconds."),
}

CALLS: Spec = {
    "slots": table("Host ports of the members' slots."),
    "h2": flag("The members speak HTTP/2."),
    "names": names("Host names under which callers find `port` and `ports`."),
    "port": whole("The application's own port."),
    "ports": {"type": "list", "elements": "int", "default": [], "description": "Ports for whole TCP connections."},
    "stateful": flag("It has one member, so new connections wait while that restarts."),
}

SECOND: Spec = {
    "name": required("str", "Its name in the proxy."),
    "when": table("The options with which an application gets it."),
    "port": required("int", "Port of the members."),
    "listen": required("int", "Port on which the application finds it."),
}

PROXY: Spec = {
    "listen": required("int", "Port on which the application finds it, under the service's name and without TLS."),
    "check": names("Lines of HAProxy's configuration that find the members to use. Without them any member that accepts a connection is used."),
    "single": flag("New connections wait until exactly one member passes the check."),
    "alias": text("Host name under which the application finds it. By default the service's name."),
    "greeting": names("Lines that the proxy sends first where the application has a numbered database. The answer to each must be +OK."),
    "second": optional("Another server on the same members, with the same checks.", SECOND),
    "http": optional("For an application: single requests are passed on, with the password as a token.", CALLS),
}

NUMBERED: Spec = {
    "option": required("str", "The option that names the database. It gives the fields {number} and {apart}, which is false for database 0."),
    "within": text("An option that chooses between servers, each with its own numbers, such as Redis's `instance`."),
    "spans": table("Values of that option that mean several servers, such as `{both: [queue, cache]}`."),
}

PUBLIC: Spec = {
    "option": required("str", "The option that has the host name. Without a value the service is not public."),
    "paths": names("Paths that the edge passes to the tier's backend, unchecked and unbuffered."),
    "max_body_mib": whole("Largest request body."),
}

SCALER: Spec = {
    "type": required("str", "Type of KEDA's trigger."),
    "port": whole("Port in the field {members}."),
    "metadata": table("Its metadata, which also have the fields {queue} and {per_replica}."),
    "passwords": names("Its parameters that take the account's password."),
}

DATA: Spec = {
    "noun": required("str", "What the service calls it, such as database."),
    "name": required("str", "Its name, from the options."),
    "keep": required("str", "The options to write in `uses` to keep that data, for the error message."),
    "unless": table("Options with which an application has no data to keep."),
    "everything": table("Options with which an application reaches all data there, so that any restore of the service stops it."),
    "rights": table("Lists that are added to `account`, so that it keeps access to the data of an earlier release."),
}

OFFERS: Spec = {
    "name": required("str", "Name of the service in `uses` and in ${name.value}."),
    "port": whole("Port of the members, for the field {members} and the proxy."),
    "options": table("Options by name, each with `default` (a text, or a list for an option that takes several), `pattern` and `accepted`."),
    "variables": table("Fields that are variables of the tier's first member, with a plain default in its role."),
    "choices": table("Fields that depend on another field, each with `by` (its name) and `cases` (the value for each of its values)."),
    "values": table("The ${...} values. One that has {password} is a secret."),
    "account": {
        **table("An account, as the lookup app_accounts gives it to the tier's role."),
        "default": {"name": "{username}", "password": "{password}", "state": "{state}"},
    },
    "client": text(
        "What the db.py of a built-in database gives to `corrente db`: a `shell`, also `dumps`, or also dumps of its "
        "`files`. A service with `dumps` is chosen first if none is named.",
        choices=["", "shell", "dumps", "files"],
    ),
    "user": text("One user name for all applications. By default each has its own."),
    "numbered": optional("Applications get numbered databases. With the field `separate` of `variables`, the default is one for each.", NUMBERED),
    "data": optional("What an application stores there. Settings that would lose it are refused.", DATA),
    "keeps_accounts": flag("A removed application's account stays with its data, because removing it would change the tier's release."),
    "public": optional("An application can have a part of the service routed by the edge.", PUBLIC),
    "two_logins": flag("A user can have only one password, so a rotation alternates between two user names (platform_logins).", True),
    "proxy": optional("The proxy beside each member of the application passes connections on, and adds TLS.", PROXY),
    "boot_check": text(
        "How an application asks through its proxy whether the service takes sessions, before it starts after a boot: "
        "`tcp`, `http PATH`, `pgwire USER DATABASE`, `mysql`, `redis` or `bolt`.",
        "tcp",
    ),
    "copy": optional(
        "Release tests and previews get a server of their own, from the tier's backup driver.",
        {
            "user": text("The user name there. By default the application's."),
            "values": table("The ${...} values that are different there."),
        },
    ),
    "after_migration": optional(
        "A command for each member after the `before_deploy` of an application that uses the service.",
        {
            "command": required("str", "A shell command for the member's host. Its failure does not stop the release."),
            "advice": required("str", "What to do if it has failed."),
        },
    ),
    "scaler": optional("How KEDA reads the length of a queue in the service.", SCALER),
}

FOLLOWS: Spec = {
    "tier": required("str", "The tier from whose data it is rebuilt by its hook `restored`."),
    "when": required("str", "Boolean variable of the platform that tells whether this applies."),
    "log": text("The collection that it is rebuilt from. A restore of other collections leaves it alone."),
    "together": names("Collections that may only be restored together."),
    "backed_up_with": table("It is still backed up if its first host's variables have these values, such as `{neo4j_edition: enterprise}`."),
}

LOGIN: Spec = {
    "key": required("str", "Name under which the driver takes the value."),
    "variable": text("Variable of the tier's first host that has the value."),
    "default": text("The value where the variable is not set."),
}

BACKUP: Spec = {
    "driver": text(
        "Driver of platform-backup. A driver reads the settings of the collection's tier of its name, so only that tier can name it. Backups wait while a "
        "rollout changes a tier that has one.",
        choices=["", "minio", "mongodb", "neo4j", "postgresql", "redis", "volumes"],
    ),
    "schedule": text("When backups are made, as a calendar event of systemd. backup_schedules replaces it.", "*:0/15"),
    "warning_minutes": whole("Age of the newest backup at which Prometheus warns.", 45),
    "critical_minutes": whole("Age of the newest backup at which the alert is critical.", 55),
    "parts": text("What restore_only may name: nothing, full `names`, or `patterns`.", "none", choices=["none", "names", "patterns"]),
    "login": rows("The login that may write during a restore.", LOGIN),
    "follows": optional("Its data can be derived from another tier's. It is then neither backed up nor restored itself.", FOLLOWS),
    "restart_clients": flag("Whether applications that use it are restarted after its restore, because their drivers remember its newer state."),
    "data_name": text("For an application: the name under which its data are stored."),
    "after": names("Tiers after whose restore its hook `restored` runs on its hosts, with restore_tiers and restore_only."),
}

REMOTE: Spec = {
    "name": text("Name of the cluster in platform_kubernetes."),
    "addresses": names("Where the edge and Prometheus reach it."),
    "names": names("DNS names in place of addresses. The edge and Prometheus resolve them regularly."),
    "port": whole("Its TLS port at those addresses."),
    "networks": names("Where its connections come from, for the firewalls of the tiers that it uses."),
}

DESCRIPTOR: Spec = {
    "title": text("Name that messages and pages show. By default the tier's name."),
    "kind": text(
        "A `service` runs under systemd and is not rolled. The other kinds have releases.", "data", choices=["data", "application", "edge", "service"]
    ),
    "example": flag("An entry of platform_apps with the same name replaces it. The collection's presets have this."),
    "order": whole("Position in a rollout. The data tiers have 10 to 40, applications 50 to 59, the edge 60.", 45),
    "group": text("Inventory group of its hosts. By default the tier's name."),
    "enabled": optional("A variable decides on which hosts of the group the tier runs. By default it runs on all.", ENABLED),
    "part_of": text("Tier that includes this one: a rollout or rollback of that tier alone covers this one, too."),
    "remote": optional("Set for an application on Kubernetes. Plans and plays show it under one host's name, although it does not run there.", REMOTE),
    "calls": names("Hooks that are written in Python, and have no task file. Only for the collection's own tiers."),
    "members": section("How many members it needs.", MEMBERS),
    "images": names("Keys of platform_images that it runs. `a|b` is a, or b where a is missing."),
    "versions": optional("Supported versions of its server. The plan refuses an image of another version, unless the tier runs it already.", VERSIONS),
    "memory": names("Variables with the memory limits of its containers."),
    "memory_mib": whole("MiB that a member needs in addition to the limits in `memory`."),
    "sizes": table(
        "Defaults of variables at the sizes `full`, `medium`, `small` and `tiny`, such as `{a_memory_mib: {full: 512, small: 128}}`. A size that is left out "
        "has the next larger one's value. The role's defaults read the chosen values from "
        "`__platform_catalog.TIER.limits`."
    ),
    "packages": names("OS packages that its hosts need."),
    "sysctl": table("Kernel settings of its hosts."),
    "units": names(
        "Its systemd units, or patterns of them. Validation accepts that these listen on its ports. "
        "Those that are enabled and running are in the host's fact ansible_local.platform.services."
    ),
    "agent": optional("A process of this tier that runs on every host of the inventory.", AGENT),
    "validation": section("What validation checks beside members, images, memory and ports.", VALIDATION),
    "ports": rows("Ports that it takes, and who may connect. A port may be listed several times.", PORT),
    "certificate": optional("Each member gets a certificate of the private CA.", CERTIFICATE),
    "uses": names("Tiers that it connects to."),
    "offers": optional(
        "What an application gets if it names this service in `uses`. Its texts are templates: docs/reference/tier-descriptor.md lists their {fields}.", OFFERS
    ),
    "update": section("How its members change.", UPDATE),
    "gate": section("How its gate is asked.", GATE),
    "routes": rows("Requests that the edge passes to it.", ROUTE),
    "backend": optional("How the edge reaches its members.", BACKEND),
    "metrics": optional("Prometheus scrapes its members, over TLS where the tier has a certificate.", METRICS),
    "alerts": {"type": "list", "elements": "dict", "default": [], "description": "Alerting rules, as Prometheus takes them."},
    "dashboard": {"type": "dict", "description": "For an application: what a role has in meta/dashboard.yml."},
    "extras": rows("Ports, alerts and other settings that apply only while a variable is true.", EXTRA),
    "collector": optional("With platform_service_metrics, each member's host reads its metrics and gives them to the host's exporter.", COLLECTOR),
    "healing": section("How platform_self_healing treats it.", HEALING),
    "backup": section("How its data are backed up and restored.", BACKUP),
    "probe": section(
        "What the probe asks during a rollout.",
        {
            "kinds": rows("Requests in the tier's own protocol.", PROBE_KIND),
            "session": flag("For an application: it has the key `probe_session`."),
            "requests": rows(
                "GET requests through the edge.",
                {
                    "path": required("str", "Path of the request."),
                    "host": text("Host name. By default platform_domain."),
                    "below": whole("A status below this is a success.", 400),
                    "contains": text("A text that the answer must contain."),
                    "json": text("A JMESPath expression that must be true for the answer."),
                },
            ),
        },
    ),
}


# pylint: disable-next=dangerous-default-value
def problems(descriptor: t.Any, spec: Spec = DESCRIPTOR) -> list[str]:
    """What is wrong with a descriptor as its file has it."""
    if not isinstance(descriptor, dict):
        return ["it is not a dictionary"]
    return [str(message) for message in ArgumentSpecValidator(spec).validate(descriptor).error_messages]


# pylint: disable-next=dangerous-default-value
def complete(descriptor: t.Mapping[str, t.Any], spec: Spec = DESCRIPTOR) -> dict[str, t.Any]:
    """A valid descriptor with the defaults of all keys that it leaves out."""
    found = {}
    for key, option in spec.items():
        value = descriptor[key] if descriptor.get(key) is not None else copy.copy(option.get("default"))
        if "options" in option and value is not None:
            value = [complete(row, option["options"]) for row in value] if option["type"] == "list" else complete(value, option["options"])
        found[key] = value
    return found
