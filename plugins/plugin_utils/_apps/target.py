# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the entries of platform_kubernetes, and an application's key `kubernetes`. Pure."""

from __future__ import annotations

import ipaddress
import re
import typing as t
import zlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import cron
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import REQUIRED, record

Values = dict[str, t.Any]
# The key, its value or None, what is wrong, and what is accepted.
Fault = tuple[str, t.Any, str, str]

LABEL = v.matching(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", "at most 63 small letters, digits and hyphens")
OBJECT = v.matching(v.HOST_NAME, "the name of a Kubernetes object")
WORD = v.matching(r"[A-Za-z0-9_][A-Za-z0-9_.:/|-]*", "a name of letters, digits and _.:/|-")
FIRST_NODE_PORT, NODE_PORTS = 30000, 2768
# Where the proxy in a pod listens.
PROXY_PORT, PROXY_LIVE_PORT = 8443, 8405
# What a Secret can hold. One has all files of a release.
SECRET_BYTES = 2**20
DEFAULTS = {"replicas": 3, "memory_mib": 2048, "cpus": 2.0}
REQUESTS = {"request_memory_mib": ("memory_mib", 512), "request_cpus": ("cpus", 0.5)}


def ipv4(kind: t.Callable[[str], t.Any], accepted: str) -> v.Reader:
    def read(value: t.Any) -> str:
        try:
            return str(kind(str(value))).removesuffix("/32")
        except ValueError:
            raise Problem("", value, "does not have the right form", accepted) from None

    return read


def address(value: t.Any) -> str:
    accepted = "an IPv4 address, or a host name in small letters"
    read = v.matching(v.HOST_NAME, accepted) if is_name(str(value)) else ipv4(ipaddress.IPv4Address, accepted)
    return str(read(value))


def is_name(text: str) -> bool:
    return not text.replace(".", "").isdecimal()


NETWORKS = v.list_of(ipv4(ipaddress.IPv4Network, "an IPv4 address or network"))
QUALIFIED = v.matching(r"([a-z0-9.-]+/)?[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?", "a name such as example.org/key")
QUOTA = record(cpus=(v.number(1, 100000), 32), memory_gib=(v.number(1, 1000000), 64), pods=(v.number(1, 100000), 100))
CLUSTER = record(
    context=(v.matching(r"[^\n\0]+", "the name of a context"), ""),
    kubeconfig=(v.matching(r"[^\n\0]+", "a file on the controller"), ""),
    namespace=(LABEL, ""),
    addresses=(v.list_of(address), []),
    networks=(NETWORKS, []),
    gateway=(record(name=(OBJECT, REQUIRED), namespace=(LABEL, ""), listeners=(v.list_of(OBJECT), [])), None),
    quota=(QUOTA, QUOTA({})),
)
QUEUE = record(
    name=(v.matching(r"[^\n\0]+", "the name of a queue"), ""),
    metric=(WORD, ""),
    labels=(v.dict_of(WORD, WORD), {}),
    per_replica=(v.number(1, 10**9), 5),
)
AUTOSCALE = record(
    min=(v.number(1, 1000), 0),
    max=(v.number(1, 1000), REQUIRED),
    cpu_percent=(v.number(1, 10000), 0),
    queue=(QUEUE, None),
    down_after_seconds=(v.number(0, 3600), 300),
)
TARGET = record(
    cluster=(LABEL, REQUIRED),
    request_cpus=(v.number(0.001, 1024, float), 0),
    request_memory_mib=(v.number(1, 1048576), 0),
    autoscale=(AUTOSCALE, None),
    service=(v.one_of("NodePort", "LoadBalancer"), "NodePort"),
    node_port=(v.number(1024, 65535), 0),
    address=(address, ""),
    internal=(v.boolean, None),
    load_balancer_class=(QUALIFIED, ""),
    source_ranges=(NETWORKS, []),
    annotations=(v.dict_of(QUALIFIED, v.text), {}),
    ready_seconds=(v.number(0, 300), 10),
    start_seconds=(v.number(1, 3600), 300),
    health=(v.request_path, ""),
    secret_refs=(v.dict_of(v.matching(r"[A-Za-z_]\w*", "the name of a variable"), record(name=(OBJECT, REQUIRED), key=(WORD, REQUIRED))), {}),
)


def target(value: t.Any) -> Values:
    """A text is the name of a cluster."""
    return t.cast(Values, TARGET(value if isinstance(value, t.Mapping) else {"cluster": value}))


def cluster_of(name: str, given: t.Any, platform: str) -> Values:
    """An entry of platform_kubernetes with its defaults. Raises Problem."""
    found = CLUSTER({} if given is None else given)
    owner = re.sub(r"[^a-z0-9]+", "-", platform.lower())[:63].strip("-")
    defaults = {"context": name, "namespace": owner, "networks": [each for each in found["addresses"] if not is_name(each)]}
    return {**found, **{key: found[key] or value for key, value in defaults.items()}, "name": LABEL(name), "platform": owner}


def completed(app: Values, stated: t.Container[str]) -> Values:
    """The keys of an application whose defaults are others on Kubernetes."""
    found = {key: app[key] if key in stated or (key == "replicas" and app["schedule"]) else default for key, default in DEFAULTS.items()}
    own = app["kubernetes"]
    own = {**own, **{key: own[key] or min(default, found[limit]) for key, (limit, default) in REQUESTS.items()}}
    own["node_port"] = own["node_port"] or FIRST_NODE_PORT + zlib.crc32(app["name"].encode()) % NODE_PORTS
    if scale := own["autoscale"]:
        own["autoscale"] = {
            **scale,
            "min": scale["min"] or min(found["replicas"], scale["max"]),
            "cpu_percent": scale["cpu_percent"] or 70 * (not scale["queue"]),
        }
    return {**found, "kubernetes": own}


def size_of_files(app: Values) -> int:
    texts = [*app["secret_files"].values(), *(file["content"] for file in app["files"].values())]
    copied = sum(len(file.get("data", b"")) for file in app["files"].values())
    return copied + sum(len(text.encode("utf-8", "surrogateescape")) for text in texts)


def faults(app: Values, stated: t.Container[str]) -> t.Iterator[Fault]:
    """What an application asks for that a cluster with the Pod Security level `restricted` cannot give."""
    own = app["kubernetes"]
    if "hosts" in stated:
        yield "hosts", app["hosts"], "is given beside kubernetes", "one target: hosts or kubernetes"
    if app["volumes"]:
        yield "volumes", None, "needs a host's disk", "an application that keeps its data in a service of uses, or runs on hosts"
    for key in ("tcp_ports", "sticky"):
        if app[key]:
            yield key, None, "needs the proxy of a host", f"an application without {key}, or one that runs on hosts"
    if app["protocol"] != "http":
        yield "protocol", app["protocol"], "needs the proxy of a host", "http, or an application that runs on hosts"
    if app["user"] and not re.fullmatch(r"[1-9]\d*(:\d+)?", app["user"]):
        yield "user", app["user"], "cannot be checked to be other than root", "uid[:gid] with a uid above 0"
    if set(app["capabilities"]) - {"NET_BIND_SERVICE"}:
        yield "capabilities", app["capabilities"], "has more than the cluster allows", "NET_BIND_SERVICE only"
    if app["port"] in (PROXY_PORT, PROXY_LIVE_PORT):
        yield "port", app["port"], "is a port of the proxy in the same pod", f"a port other than {PROXY_PORT} and {PROXY_LIVE_PORT}"
    if own["health"] and not app["port"]:
        yield "kubernetes.health", own["health"], "needs a port", "health_command for a worker"
    if (size := size_of_files(app)) > SECRET_BYTES:
        problem = f"has {size // 1024} KiB with secret_files, which does not fit into a Secret"
        yield "files", None, problem, f"less than {SECRET_BYTES // 1024} KiB, with larger files in the image or in S3"
    for key, (limit, _default) in REQUESTS.items():
        if own[key] > app[limit]:
            yield f"kubernetes.{key}", own[key], f"is above the limit {limit}", f"at most {app[limit]}"
    if own["autoscale"] and app["schedule"]:
        yield "kubernetes.autoscale", None, "does not fit a scheduled job", "a job without autoscale"
    if own["autoscale"] and own["autoscale"]["min"] > own["autoscale"]["max"]:
        yield "kubernetes.autoscale.min", own["autoscale"]["min"], "is above max", f"at most {own['autoscale']['max']}"
    queue = (own["autoscale"] or {}).get("queue")
    if queue and (bool(queue["name"]) == bool(queue["metric"]) or (queue["name"] and queue["labels"])):
        yield "kubernetes.autoscale.queue", None, "does not name one source", "either name, or metric with its labels"
    for key in ("address", "internal", "load_balancer_class", "source_ranges"):
        if own[key] not in (None, "", []) and own["service"] != "LoadBalancer":
            yield f"kubernetes.{key}", own[key], "is for a load balancer", f"{key} together with service: LoadBalancer"
    for variable in sorted(own["secret_refs"].keys() & {*app["env"], *app["secrets"]}):
        yield f"kubernetes.secret_refs.{variable}", None, "is also in env or secrets", "a variable in only one of them"
    if app["schedule"] and not schedule_of(app["schedule"]):
        yield "schedule", app["schedule"], "needs both a day and a weekday to match, which a CronJob cannot do", "* for the day or for the weekday"


def schedule_of(schedule: str) -> str:
    """A schedule in numbers, since a CronJob does not know Sunday as 7. Empty where it cannot be written."""
    due = cron.parse(schedule)
    fields = ["*" if len(numbers) == full else ",".join(map(str, numbers)) for numbers, full in zip(due[:5], (60, 24, 31, 12, 7), strict=True)]
    if due.either and "*" in (fields[2], fields[4]):
        fields[2] = fields[4] = "*"
    return " ".join(fields) if due.either or "*" in (fields[2], fields[4]) else ""


def queue_of(app: t.Mapping[str, t.Any]) -> str:
    """The name of the queue by which KEDA scales an application, if it does."""
    scale = app["kubernetes"]["autoscale"]
    return str(scale["queue"]["name"]) if scale and scale["queue"] else ""


def entrance(app: t.Mapping[str, t.Any], cluster: Values) -> tuple[list[str], int]:
    """The addresses and the port at which the edge and Prometheus reach an application's pods."""
    own = app["kubernetes"]
    if app["kind"] != "web" or cluster["gateway"]:
        return [], 0
    return ([own["address"]], 443) if own["address"] else (cluster["addresses"], own["node_port"])
