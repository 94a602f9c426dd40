# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the probes from Prometheus into the ledger, and writes the monthly reports and the metrics of the last 30 days."""

from __future__ import annotations

import argparse
import html
import json
import pathlib
import ssl
import time
import typing as t
import urllib.parse

from ...plugins.module_utils._base import files, web
from ...plugins.module_utils._base.files import Json
from . import ledger, metrics
from .metrics import Sample

# A probe is stored under the time of its start, once it has ended.
LAG = 15
STYLE = "body{font:15px system-ui;margin:2rem;color-scheme:light dark}td,th{padding:.3rem 1.2rem .3rem 0;text-align:left}"


def probes_of(settings: Json, app: str, begin: float, end: float) -> t.Iterator[tuple[float, bool]]:
    login = web.basic(settings["username"], pathlib.Path(settings["password_file"]).read_text(encoding="utf-8"))
    tls = ssl.create_default_context(cafile=settings["ca_file"])
    while begin < end:
        stop = min(begin + ledger.DAY, end)
        query = urllib.parse.urlencode({"query": f"uptime_probe_success{{app={json.dumps(app)}}}[{int(stop - begin) + 2}s]", "time": f"{stop:.3f}"})
        answer = json.loads(web.fetch(settings["address"], settings["port"], f"/api/v1/query?{query}", tls, login, timeout=60))
        yield from ((float(moment), value == "1") for series in answer["data"]["result"] for moment, value in series["values"])
        begin = stop


def table(head: t.Sequence[str], rows: t.Iterable[t.Sequence[str]]) -> str:
    lines = ["".join(f"<{tag}>{html.escape(cell)}</{tag}>" for cell in row) for tag, some in (("th", [head]), ("td", rows)) for row in some]
    return "<table>\n" + "".join(f"<tr>{line}</tr>\n" for line in lines) + "</table>\n"


def page(report: Json) -> str:
    title, apps = html.escape(f"Uptime of {report['platform']}, {report['month']}"), report["applications"].items()
    figures = [
        (
            name,
            f"{app['uptime']:.3f} %",
            f"{app['objective']:g} %",
            "yes" if app["met"] else "no",
            f"{app['down_seconds']:.0f} s",
            f"{100 * app['budget_left']:.0f} %",
            f"{app['measured_seconds'] / 3600:.1f} h",
        )
        for name, app in apps
    ]
    outages = [(time.strftime("%F %T", time.gmtime(each["start"])), name, f"{each['seconds']:.0f} s") for name, app in apps for each in app["outages"]]
    return (
        f'<!doctype html>\n<html lang="en"><meta charset="utf-8"><title>{title}</title><style>{STYLE}</style>\n<h1>{title}</h1>\n'
        + table(("Application", "Uptime", "Objective", "Met", "Down", "Error budget left", "Measured"), figures)
        + "<h2>Outages</h2>\n"
        + (table(("Start (UTC)", "Application", "Length"), sorted(outages)) if outages else "<p>None.</p>\n")
        + f'<p>One probe every {report["interval"]} seconds. <a href="{report["month"]}.json">JSON</a></p></html>\n'
    )


def update(settings: Json, now: float) -> None:
    home = pathlib.Path(settings["directory"])
    # An application that was removed stays in the reports of its months.
    accounts = files.read_json(home / "ledger.json", {})
    for app, objective in settings["objectives"].items():
        account = accounts.get(app, {})
        begin = max(account.get("until", 0), now - settings["retention_days"] * ledger.DAY)
        accounts[app] = {**ledger.counted(account, probes_of(settings, app, begin, now - LAG), settings["interval"]), "objective": objective}
    files.write_json(home / "ledger.json", accounts)

    samples = [Sample("uptime_report_timestamp_seconds", now)]
    for app, objective in settings["objectives"].items():
        if found := ledger.summary(accounts[app], *ledger.last_days(now, 30), objective):
            figures = {
                "ratio": found["uptime"] / 100,
                "objective_ratio": objective / 100,
                "down_seconds": found["down_seconds"],
                "budget_left_ratio": found["budget_left"],
            }
            samples += [Sample(f"uptime_30d_{name}", value, {"app": app}) for name, value in figures.items()]
    for month in sorted({day[:7] for account in accounts.values() for day in account["days"]}):
        span, path = ledger.month_span(month), pathlib.Path(settings["reports"], f"{month}.html")
        samples.append(Sample("uptime_report_info", 1, {"month": month}))
        # A report that was written after its month had ended is final, also when an objective changes.
        if path.exists() and path.stat().st_mtime > span[1] + LAG:
            continue
        apps = {app: found for app, account in sorted(accounts.items()) if (found := ledger.summary(account, *span, account["objective"]))}
        report = {"platform": settings["platform"], "month": month, "interval": settings["interval"], "applications": apps}
        files.write_json(path.with_suffix(".json"), report)
        files.write(path, page(report))
    metrics.publish(home, "uptime", samples)


def main(arguments: argparse.Namespace) -> None:
    update(files.read_json(arguments.settings), time.time())
