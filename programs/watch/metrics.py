# SPDX-License-Identifier: GPL-3.0-or-later
"""Prometheus' text format, as the host's exporter reads it from /var/lib/platform-*/metrics/*.prom."""

from __future__ import annotations

import pathlib
import re
import typing as t

from ...plugins.module_utils._base import files

LINE = re.compile(r"([A-Za-z_:][\w:]*)(?:\{(.*)\})?\s+(\S+)(?:\s+\d+)?")
LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')


class Sample(t.NamedTuple):
    name: str
    value: float
    labels: t.Mapping[str, str] = {}

    def labelled(self, **labels: str) -> Sample:
        return self._replace(labels={**self.labels, **labels})


def escaped(value: str) -> str:
    return value.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def text_of(samples: t.Iterable[Sample]) -> str:
    """Each series once, as the exporter refuses a repeated one."""
    series = {}
    for name, value, labels in samples:
        pairs = ",".join(f'{key}="{escaped(text)}"' for key, text in sorted(labels.items()))
        series[f"{name}{{{pairs}}}"] = float(value)
    return "".join(f"{name} {value!r}\n" for name, value in sorted(series.items()))


def parse(text: str, keep: str = ".*") -> t.Iterator[Sample]:
    """The samples whose name matches `keep`."""
    for line in text.split("\n"):
        found = LINE.fullmatch(line.strip())
        if found and re.fullmatch(keep, found[1]):
            labels = {key: re.sub(r"\\(.)", lambda match: "\n" if match[1] == "n" else match[1], value) for key, value in LABEL.findall(found[2] or "")}
            yield Sample(found[1], float(found[3]), labels)


def publish(directory: str | pathlib.Path, name: str, samples: t.Iterable[Sample], durable: bool = False) -> None:
    files.write(pathlib.Path(directory, "metrics", f"{name}.prom"), text_of(samples), durable)
