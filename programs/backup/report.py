# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill's report for people: Markdown, and a page with the trend of all drills that needs no other file and no network."""

from __future__ import annotations

import html
import json
import pathlib
import re
import typing as t

from ...plugins.module_utils._base.inert import inert
from ...plugins.module_utils._base.times import iso
from ..backup_base.settings import Json, write

WIDTH, HEIGHT = 640, 120
STYLE = (
    "body{font:16px/1.5 system-ui;max-width:50rem;margin:2rem auto;padding:0 1rem;color-scheme:light dark}table{border-collapse:collapse;width:100%}"
    "th,td{text-align:left;padding:.3rem .6rem;border-bottom:1px solid #8884}svg{width:100%}polyline{fill:none;stroke:#2a7;stroke-width:2}.bad{color:#c33}"
)


def size(count: float) -> str:
    for unit in ("B", "KiB", "MiB", "GiB"):
        if count < 1024:
            return f"{count:.0f} {unit}"
        count /= 1024
    return f"{count:.1f} TiB"


def rows(report: Json) -> list[list[str]]:
    """One a system: what was restored, how far it reached, what a loss of all hosts at that time would have cost, how long it took, what is wrong."""
    found = []
    for tier, system in report["systems"].items():
        phases = ", ".join(f"{name} {seconds:.0f} s" for name, seconds in system.get("phases", {}).items())
        reach = iso(system["moment"]) if "moment" in system else "-"
        # In one line, as a table's cell must be: it may hold what a server said.
        said = "; ".join([*([*system["wrong"], *system["lost"]] or ["as written down"]), *system.get("notes", [])])
        compared = " ".join(inert(said, secrets=()).split())
        lost = f"{report['time'] - system['newest']:.0f} s" if system.get("newest") else "-"
        found.append([tier, reach, lost, size(system.get("bytes", 0)), f"{system['seconds']:.0f} s ({phases})", compared])
    return found


HEAD = ["System", "Restored to", "RPO", "Size", "Time", "Compared"]


def about(name: str, application: Json) -> str:
    """Returns what a drill has found of an application, as a sentence without a full stop."""
    problem = application["problem"].rstrip(".")
    if not problem:
        return f"{name} answers on the restored data"
    if application.get("checked"):
        return f"{name} does not work on the restored data: {problem}"
    return f"{name} was not checked, because {problem}"


def verdict(report: Json) -> str:
    found = f"Wrong: {'; '.join(report['wrong'])}." if report["wrong"] else "All is as it was written down."
    for name, application in report.get("applications", {}).items():
        if not application["fails"]:
            found += f" {about(name, application)}."
    found = inert(found, secrets=())
    if report.get("shared"):
        found += f" All restored stores have the ledger's entry of {iso(report['shared'])}."
    return f"{found} All systems can be restored to a moment up to {iso(report['common'])}." if report.get("common") else found


def as_text(text: str) -> str:
    """Markdown would take these for a tag, a link or the end of a cell."""
    return re.sub(r"<(?!secret>)|\||(?<=\])\(", r"\\\g<0>", text)


def markdown(report: Json) -> str:
    table = [HEAD, ["---"] * len(HEAD), *rows(report)]
    lines = [
        f"# Restore drill of {iso(report['time'])}",
        "",
        f"{as_text(verdict(report))} It took {report['seconds']:.0f} s in all.",
        "",
        *(f"| {' | '.join(map(as_text, row))} |" for row in table),
    ]
    return "\n".join(lines) + "\n"


def trend(name: str, values: t.Sequence[float], text: t.Callable[[float], str]) -> str:
    """A line through all drills, from 0 to the highest."""
    top = max(values) or 1
    step = WIDTH / max(len(values) - 1, 1)
    points = " ".join(f"{number * step:.0f},{HEIGHT - 4 - value / top * (HEIGHT - 8):.0f}" for number, value in enumerate(values))
    return (
        f"<h2>{name}: {text(values[-1])}</h2><p>At most {text(top)} in {len(values)} drills.</p>"
        f'<svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-label="{name}"><polyline points="{points}"/></svg>'
    )


def page(reports: t.Sequence[Json]) -> str:
    """The last drill, and how time and size have developed."""
    last = reports[-1]
    cells = "".join("<tr>" + "".join(f"<td>{html.escape(cell)}</td>" for cell in row) + "</tr>" for row in rows(last))
    sizes = [sum(system.get("bytes", 0) for system in report["systems"].values()) for report in reports]
    result = "bad" if last["wrong"] else "good"
    return (
        f'<!doctype html><html lang="en"><meta charset="utf-8"><title>Restore drills</title><style>{STYLE}</style>'
        f"<h1>Restore drill of {iso(last['time'])}</h1><p class={result}>{html.escape(verdict(last))}</p>"
        f"<table><tr>{''.join(f'<th>{name}</th>' for name in HEAD)}</tr>{cells}</table>"
        f"{trend('Time to restore', [report['seconds'] for report in reports], lambda value: f'{value:.0f} s')}{trend('Size', sizes, size)}</html>\n"
    )


def publish(folder: pathlib.Path, report: Json) -> None:
    """Write the report beside the earlier ones: TIME.json, latest.md, index.html."""
    write(folder / f"{int(report['time'])}.json", json.dumps(report), 0o644)
    found = [json.loads(path.read_text(encoding="utf-8")) for path in sorted(folder.glob("*.json"))]
    found = [each for each in found if each["time"] <= report["time"]]  # without those of a clock that was ahead
    write(folder / "latest.md", markdown(report), 0o644)
    write(folder / "index.html", page(found), 0o644)
