# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets Prometheus compare the first new member of a tier with those that are still to come. Pure.

The verdict `fail` is a bad release. `unknown` is a question for a person, and no reason for a rollback.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ....module_utils._gate.contract import AFTER
from ..calls.answers import GateAnswer
from ..model import HostStep, Values
from .calls import CONTROLLER, Call, Context

LONGER = (
    "Waits for at most {seconds} s more. Where there is too little traffic to tell, a run with "
    "-e '{{\"platform_canary_metrics\": {{}}}}' leaves the canary to the gate of its tier."
)


def prometheus_of(context: Context) -> str:
    """The next Prometheus takes the place of one whose host is off."""
    variables = context.variables
    urls = [f"{origin}:9090" for origin in variables["__platform_prometheus"]]
    hosts = variables["groups"].get("prometheus", ())
    off = [url for host, url in zip(hosts, urls, strict=True) if host in context.run.off]
    return next((url for url in [variables["platform_prometheus_url"], *urls] if url not in off), "")


def is_measured(tier: str, context: Context) -> bool:
    return tier in context.variables.get("platform_canary_metrics", ()) and bool(prometheus_of(context))


def watched(at: HostStep, context: Context) -> list[dict[str, str]]:
    """Metrics name the slot too, so the old release on the canary's host does not count."""
    run, tier = context.run, at.step.tier
    slots = {at.host: at.switched.get("slot")}
    for host in run.plan["tiers"][tier]["compared"]:
        slots[host] = run.staged(tier, host).get("slot")
    return [{"name": host, "label": f"{host}-{slot}" if slot else host} for host, slot in slots.items()]


def watch(at: HostStep, context: Context) -> t.Generator[Call, Values, Values]:
    variables, tier = context.variables, at.step.tier
    seconds, scrape = int(variables["platform_canary_seconds"]), int(variables["platform_scrape_seconds"])
    common = {
        "phase": AFTER,
        "target": at.host,
        "url": prometheus_of(context),
        "username": variables["platform_prometheus_username"],
        "password": variables["platform_prometheus_password"],
        "since": (yield Call("clock"))["time"],
        "scrape_interval": variables["platform_scrape_seconds"],
        "up": f'up{{job="{tier}"}}',
        "members": watched(at, context),
        "metrics": variables["platform_canary_metrics"][tier],
        # The first poll comes two scrapes after the start. A second less, or the last poll comes a scrape late.
        "min_healthy_time": max(0, seconds - 3 * scrape - 1),
        "successes": 2,
    }
    if variables["groups"].get("prometheus"):
        common["ca_file"] = f"{variables['platform_pki_dir']}/ca.crt"

    def ask(**options: t.Any) -> Call:
        return Call("prometheus_gate", {**common, **options}, host=CONTROLLER, secret=True)

    # Caches that are cold at the start have three scrapes to get warm.
    timing = {"min_watch_time": max(0, seconds - 1), "healthy_deadline": seconds + 2 * scrape}
    first = GateAnswer((yield ask(**timing, failures=3, required=False)))
    if first.passed or first.failed:
        return first.values
    timeout = int(variables["platform_canary_patience"])
    if first.is_inconclusive:
        yield Call("say", {"lines": [*first.message.splitlines(), LONGER.format(seconds=timeout)]})
    return (yield ask(failures=1 if first.is_bad else 3, healthy_deadline=max(timeout, seconds, 1), required=True))
