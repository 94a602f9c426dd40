#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw the charts of docs/measurements.md: the ratios in its tables, and with REPORT the timeline of a rollout."""

import argparse
import html
import pathlib
import re

DOCS = pathlib.Path(__file__).resolve().parents[1] / "docs"
# Pixels: the width of the labels, of the ratio 1, and the height of a bar's row.
LABELS, UNIT, ROW = 400, 300, 24
SVG = '<svg xmlns="http://www.w3.org/2000/svg" font-family="sans-serif" style="background:#fff"'


def ratios_in(page: str) -> list[tuple[str, float]]:
    """Returns the rows of the tables whose last column is `ratio`."""
    found = []
    for table in re.findall(r"(?m)^\|.*\| ratio \|\n\|[-:|]+\|\n((?:\|.*\n)+)", page):
        for line in table.splitlines():
            label, *_figures, ratio = (cell.strip() for cell in line.strip("|").split("|"))
            found.append((label.replace("`", ""), float(ratio)))
    return found


def bars(ratios: list[tuple[str, float]]) -> str:
    height, width = ROW * (len(ratios) + 1), LABELS + UNIT * max(1, *(ratio for _label, ratio in ratios)) + 60
    parts = [f'{SVG} font-size="13" viewBox="0 0 {width:.0f} {height + 8}">']
    parts.append(f'<text x="{LABELS + UNIT}" y="16" text-anchor="middle" fill="#5c6675">the earlier version</text>')
    parts.append(f'<path d="M{LABELS + UNIT},{ROW}V{height}" stroke="#5c6675" stroke-dasharray="3 3"/>')
    for number, (label, ratio) in enumerate(ratios, 1):
        top, length = ROW * number, round(UNIT * ratio)
        parts.append(f'<text x="{LABELS - 8}" y="{top + 16}" text-anchor="end">{html.escape(label)}</text>')
        parts.append(f'<rect x="{LABELS}" y="{top + 3}" width="{length}" height="{ROW - 6}" fill="#2563a8"/>')
        parts.append(f'<text x="{LABELS + 6}" y="{top + 16}" fill="#fff">{ratio:.2f}</text>')
    return "\n".join([*parts, "</svg>\n"])


def timeline(report: str) -> str:
    """Returns the picture in a rollout's report.html, with that page's light colours."""
    colours = dict(reversed(re.findall(r"--(\w+): (#\w+)", report)))
    picture = report[report.index("<svg") : report.index("</svg>")].replace("<svg", f'{SVG} font-size="12"', 1)
    picture = picture.replace('class="name"', 'font-weight="600"')
    return re.sub(r"var\(--(\w+)\)", lambda found: colours[found[1]], picture) + "</svg>\n"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("report", nargs="?", type=pathlib.Path, metavar="REPORT", help="The file report.html.")
    report = parser.parse_args().report
    (DOCS / "images/ratios.svg").write_text(bars(ratios_in((DOCS / "measurements.md").read_text())))
    if report:
        (DOCS / "images/release.svg").write_text(timeline(report.read_text()))


if __name__ == "__main__":
    main()
