# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that reads the metrics of this host's members and containers, and leaves them for the host's exporter."""

from __future__ import annotations

import argparse
import contextlib
import functools
import logging
import pathlib
import time
import typing as t

from ...plugins.module_utils._base import files, web
from ...plugins.module_utils._base.files import Json
from . import metrics, readings
from .drivers import DRIVERS, Server
from .engine import Engine
from .metrics import Sample
from .readings import Samples

log = logging.getLogger(__name__)
# Repeated failed logins would lock the account, as while its password is being changed.
REFUSED_SECONDS = 300


def containers(engine: Engine) -> Samples:
    for each in engine.members():
        with contextlib.suppress(FileNotFoundError):
            stats = engine.get(f"/containers/{each['Id']}/stats", **{"stream": 0, "one-shot": 1}) if each["State"]["Status"] == "running" else {}
            yield from readings.member(each, stats)


class Source:
    """One thing that is read. Its failure costs only its own metrics."""

    def __init__(self, labels: dict[str, str], read: t.Callable[[], Samples], close: t.Callable[[], None] = lambda: None) -> None:
        self.labels, self.read, self.close = labels, read, close
        self.problem, self.not_before = "", float("-inf")

    def samples(self) -> list[Sample]:
        found: list[Sample] = []
        if time.monotonic() >= self.not_before:
            try:
                found = [Sample(name, float(value), {**self.labels, **labels}) for name, value, labels in self.read()]
                self.problem = ""
            except Exception as error:  # each database's driver has errors of its own
                self.close()
                self.not_before = time.monotonic() + REFUSED_SECONDS * isinstance(error, web.Refused)
                if type(error).__name__ != self.problem:
                    log.warning("Cannot read %s: %s: %s", " ".join(self.labels.values()), type(error).__name__, error)
                self.problem = type(error).__name__
        return [*found, Sample("platform_collector_up", not self.problem, self.labels)]


def sources_of(settings: Json, engine: Engine) -> list[Source]:
    found = [Source({"tier": "containers"}, functools.partial(containers, engine))]
    for tier, given in settings["tiers"].items():
        for name, port in given["ports"].items():
            root = pathlib.Path(settings["root"], tier)
            relay = {key: given[key] for key in ("service", "keep", "replicas") if key in given}
            server = Server(tier, given["driver"], root, settings["address"], port, engine, **relay)
            labels = {"tier": tier, **({"server": name} if len(given["ports"]) > 1 else {})}
            found.append(Source(labels, functools.partial(DRIVERS[server.driver], server), server.close))
    return found


def main(arguments: argparse.Namespace) -> None:
    settings = files.read_json(arguments.settings)
    sources = sources_of(settings, Engine(**settings.get("engine", {})))
    while True:
        began = time.monotonic()
        samples = [sample for source in sources for sample in source.samples()]
        metrics.publish(settings["directory"], "services", [*samples, Sample("platform_collector_timestamp_seconds", time.time())])
        time.sleep(max(1, settings["interval"] - (time.monotonic() - began)))
