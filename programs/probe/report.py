# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes report.json, report.md and report.html of a rollout from what its probe has seen, and journals.json from what the hosts wrote down meanwhile.

    run.py report < question.json

The question: ``directory`` (samples.jsonl lies there, the reports go there), ``run``, ``platform``, ``events`` (a list, or the path of a file with one
a line, of which those count that name the run), ``journals`` (by host, an event a line) and ``since`` when they count (seconds since the epoch),
``budget`` and ``rates`` by kind, and ``members`` (inventory names by address). ``outcome`` heads the report: its ``title``, whether it is
``good``, its ``causes`` and the ``changes``. ``turns``, ``through``, ``limits`` and ``new`` are described at measures.summary().
``visitors`` has for each host of the edge its ``requests``, ``errors`` and ``refusals``.
The summary is printed as JSON.
"""

from __future__ import annotations

import collections
import functools
import json
import math
import pathlib
import sys
import time
import typing as t

import jinja2

from ...plugins.module_utils._base.inert import inert
from . import measures

LEFT, WIDTH = 8, 944  # where the plot begins and how wide it is, in units of the picture
STRIP, LANE = 52, 20  # heights
COLUMNS = 236  # the most that the plot has
COLOURS = 5  # classes of failures that have one of their own


def clock(moment: float) -> str:
    return time.strftime("%H:%M:%S", time.gmtime(moment))


def load_events(given: t.Any, run: str) -> list[measures.Event]:
    """Steps of this rollout. Those of another platform may be in the same file, from the same time."""
    if not isinstance(given, str):
        return list(given)
    path = pathlib.Path(given)
    found = measures.read(path.read_text(encoding="utf-8").splitlines())[1] if path.is_file() else []
    return [event for event in found if event.get("run") == run]


class Picture:
    """What the template draws: places in the picture for times and figures."""

    def __init__(self, summary: dict[str, t.Any], samples: dict[str, list[measures.Sample]]) -> None:
        self.begin = float(summary["begin"])
        self.length: float = max(summary["end"] - self.begin, 1.0)
        self.column = next((width for width in (1, 2, 5, 10, 15, 30, 60, 120) if self.length / width <= COLUMNS), 300)  # seconds
        self.samples = {kind["kind"]: measures.measured(samples.get(kind["kind"], [])) for kind in summary["kinds"]}
        found = collections.Counter(sample.error for some in self.samples.values() for sample in some if sample.error)
        self.classes = [name for name, _count in found.most_common(COLOURS)]
        self.others = len(found) > COLOURS
        self.slowest = max((sample.seconds for some in self.samples.values() for sample in some), default=1.0)
        tiers = list(dict.fromkeys(step["tier"] for step in summary["steps"]))
        self.lanes = [
            {
                "tier": tier,
                "steps": [step for step in summary["steps"] if step["tier"] == tier],
                "leaders": [event for event in summary["leaders"] if event["tier"] == tier],
            }
            for tier in tiers
        ]

    def x(self, moment: float) -> float:
        return round(LEFT + WIDTH * min(max((moment - self.begin) / self.length, 0.0), 1.0), 1)

    def y(self, seconds: float) -> float:
        """On a logarithmic scale from 1 ms at the bottom to 30 s, or what was slowest."""
        top = math.log10(max(self.slowest, 1.0) * 1000)
        return round(STRIP * (1 - min(max(math.log10(max(seconds, 0.001) * 1000) / top, 0.0), 1.0)), 1)

    def ticks(self) -> list[tuple[float, str]]:
        step = next((step for step in (5, 10, 30, 60, 120, 300, 600, 1800) if self.length / step <= 9), 3600)
        first = math.ceil(self.begin / step) * step
        return [(self.x(moment), clock(moment)[: 8 if step < 60 else 5]) for moment in range(first, int(self.begin + self.length) + 1, step)]

    def _columns(self, samples: t.Iterable[measures.Sample]) -> dict[int, list[measures.Sample]]:
        columns: dict[int, list[measures.Sample]] = {}
        for sample in samples:
            columns.setdefault(int((sample.due - self.begin) // self.column), []).append(sample)
        return dict(sorted(columns.items()))

    def rate(self) -> dict[str, t.Any]:
        """Bars of all requests together: failures by class above what was answered."""
        columns = self._columns(sample for some in self.samples.values() for sample in some)
        most = max((len(found) for found in columns.values()), default=1)
        bars = []
        for number, found in columns.items():
            errors = collections.Counter(self.classes.index(one.error) if one.error in self.classes else COLOURS for one in found if one.error)
            height, floor = len(found) / most * STRIP, float(STRIP)
            parts = [(colour, max(count / most * STRIP, 3.0)) for colour, count in sorted(errors.items())]
            parts.insert(0, (-1, max(height - sum(part for _colour, part in parts), 0.0)))
            for colour, part in parts:
                floor -= part
                bars.append({"x": self.x(self.begin + number * self.column), "y": round(floor, 1), "height": round(part, 1), "colour": colour})
        return {"bars": bars, "width": round(WIDTH * self.column / self.length * 0.92, 2), "most": round(most / self.column)}

    def latency(self, kind: str) -> dict[str, str]:
        """Paths: the line of the median, and the band from there to the 99th percentile. Both break where nothing was answered."""
        line, band = "", ""
        runs: list[list[tuple[float, float, float]]] = []
        before = -2
        for number, found in self._columns(one for one in self.samples[kind] if not one.error).items():
            seconds = sorted(one.seconds for one in found)
            low, high = (self.y(seconds[max(math.ceil(len(seconds) * share) - 1, 0)]) for share in (0.5, 0.99))
            if number != before + 1:
                runs.append([])
            runs[-1].append((self.x(self.begin + number * self.column), low, high))
            before = number
        for run in runs:
            run.append((min(run[-1][0] + WIDTH * self.column / self.length, LEFT + WIDTH), *run[-1][1:]))
            line += "M" + "L".join(f"{x:.1f},{low}" for x, low, _high in run)
            band += "M" + "L".join([f"{x:.1f},{high - 0.5}" for x, _low, high in run] + [f"{x:.1f},{low + 0.5}" for x, low, _high in reversed(run)]) + "Z"
        return {"line": line, "band": band}


def outcome_of(outcome: dict[str, t.Any], summary: dict[str, t.Any]) -> dict[str, t.Any]:
    """A rollout whose turns went well has still failed if requests did."""
    if outcome.get("good") and summary["ok"] and summary["blind"]:
        return {**outcome, "title": f"Applied, but not observed in full: {', '.join(summary['blind'])}"}
    if not outcome.get("good") or summary["ok"]:
        return outcome
    return {**outcome, "good": False, "title": "Failed: the changes were applied, but the probe's budget was exceeded", "causes": summary["exceeded"]}


def visitors_of(counts: t.Sequence[t.Mapping[str, int]]) -> dict[str, t.Any]:
    """Sums up and words what visitors have got from the edge's hosts."""
    if not counts:
        return {"visitors": None, "visitors_text": ""}
    found = {key: sum(each[key] for each in counts) for key in ("requests", "errors", "refusals")}
    text = "Visitors: {requests} requests, {errors} with 5xx, {refusals} with 4xx.".format(**found)
    return {"visitors": found, "visitors_text": text if found["requests"] else "No visitor came."}


@functools.cache
def templates() -> dict[str, jinja2.Template]:
    folder = jinja2.FileSystemLoader(pathlib.Path(__file__).parent)
    environment = jinja2.Environment(
        loader=folder, autoescape=lambda name: "html" in str(name), trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    environment.filters.update(clock=clock, duration=measures.duration)
    return {name: environment.get_template(f"{name}.j2") for name in ("report.md", "report.html")}


def main(question: dict[str, t.Any]) -> dict[str, t.Any]:
    home = pathlib.Path(question["directory"])
    with (home / "samples.jsonl").open(encoding="utf-8") as lines:
        samples, seen = measures.read(lines)
    summary = measures.summary(samples, seen, load_events(question["events"], question["run"]), question["budget"], question["rates"], question)
    for event in summary["leaders"]:
        event["member"] = question["members"].get(event["address"].rpartition(":")[0], event["address"])
    for kind in summary["kinds"]:
        for gap in kind["gaps"]:
            gap["during"] = [
                f"{step['tier']} {step['member']}" for step in summary["steps"] if step["begin"] - 1 <= gap["end"] and gap["begin"] <= step["end"] + 1
            ]
    summary = {"run": question["run"], "platform": question["platform"], "outcome": outcome_of(question.get("outcome") or {}, summary), **summary}
    summary.update(visitors_of(question.get("visitors", ())))
    told = {host: measures.read(text.splitlines())[1] for host, text in question["journals"].items()}
    journals = {host: [event for event in events if event["time"] >= question["since"]] for host, events in told.items()}
    (home / "journals.json").write_text(json.dumps(journals, indent=1) + "\n", encoding="utf-8")
    (home / "report.json").write_text(json.dumps(summary, indent=1) + "\n", encoding="utf-8")
    facts = {"report": summary, "picture": Picture(summary, samples), "date": time.strftime("%Y-%m-%d", time.gmtime(summary["begin"]))}
    for name, template in templates().items():
        text = template.render(**facts, LEFT=LEFT, WIDTH=WIDTH, STRIP=STRIP, LANE=LANE)
        (home / name).write_text(inert(text), encoding="utf-8")
    return {**summary, "directory": str(home)}


if __name__ == "__main__":
    # `corrente` starts this program early, and asks it later.
    templates()
    print(json.dumps(main(json.load(sys.stdin))))
