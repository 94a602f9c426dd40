# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets Prometheus compare the first new member of a tier with those that are still to come. Pure.

The verdict `fail` is a bad release. `unknown` is a question for a person, and no reason for a rollback.
"""

from __future__ import annotations

from ....module_utils._gate.contract import AFTER, FAIL, PASS, UNKNOWN
from ..calls.answers import GateAnswer
from ..calls.kinds import Clock, Gate, Say
from ..calls.requests import CONTROLLER, Asks, ask
from ..model import HostStep, Result
from .context import Context, settings_of

LONGER = (
    "Waits for at most {seconds} s more. Where there is too little traffic to tell, a run with "
    "-e '{{\"platform_canary_metrics\": {{}}}}' leaves the canary to the gate of its tier."
)


def prometheus_of(context: Context) -> str:
    """Returns the URL of Prometheus. The next one takes the place of one whose host is off."""
    settings = settings_of(context)
    urls = [f"{origin}:9090" for origin in settings["__platform_prometheus"]]
    hosts = settings["groups"].get("prometheus", ())
    off = [url for host, url in zip(hosts, urls, strict=True) if host in context.run.off]
    return next((url for url in [settings["platform_prometheus_url"], *urls] if url not in off), "")


def is_measured(tier: str, context: Context) -> bool:
    return tier in settings_of(context).get("platform_canary_metrics", ()) and bool(prometheus_of(context))


def watched(at: HostStep, context: Context) -> list[dict[str, str]]:
    """Returns the members to compare. Labels name the slot, so the old release on the canary's host does not count."""
    run, tier = context.run, at.step.tier
    slots = {at.host: at.switched.get("slot")}
    for host in run.plan["tiers"][tier]["compared"]:
        slots[host] = run.staged(tier, host).get("slot")
    return [{"name": host, "label": f"{host}-{slot}" if slot else host} for host, slot in slots.items()]


def watch(at: HostStep, context: Context) -> Asks[Result]:
    settings, tier = settings_of(context), at.step.tier
    seconds, scrape = int(settings["platform_canary_seconds"]), int(settings["platform_scrape_seconds"])
    common = {
        "phase": AFTER,
        "target": at.host,
        "url": prometheus_of(context),
        "username": settings["platform_prometheus_username"],
        "password": settings["platform_prometheus_password"],
        "since": (yield from ask(Clock())).time,
        "scrape_interval": settings["platform_scrape_seconds"],
        "up": f'up{{job="{tier}"}}',
        "members": watched(at, context),
        "metrics": settings["platform_canary_metrics"][tier],
        # The first poll comes two scrapes after the start. A second less, or the last poll comes a scrape late.
        "min_healthy_time": max(0, seconds - 3 * scrape - 1),
        "successes": 2,
    }
    if settings["groups"].get("prometheus"):
        common["ca_file"] = f"{settings['platform_pki_dir']}/ca.crt"

    def compare(**options: object) -> Asks[GateAnswer]:
        return GateAnswer((yield Gate("prometheus_gate", {**common, **options}, host=CONTROLLER, secret=True)))

    # Caches that are cold at the start have three scrapes to get warm.
    timing = {"min_watch_time": max(0, seconds - 1), "healthy_deadline": seconds + 2 * scrape}
    first = yield from compare(**timing, failures=3, required=False)
    if first.verdict == PASS or first.failed:
        return first.result
    timeout = int(settings["platform_canary_patience"])
    if first.verdict == UNKNOWN:
        yield Say(lines=[*first.message.splitlines(), LONGER.format(seconds=timeout)])
    failures = 1 if first.verdict == FAIL else 3
    return (yield from compare(failures=failures, healthy_deadline=max(timeout, seconds, 1), required=True)).result
