#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draw the chart of the ratios in the tables of docs/measurements.md."""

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


if __name__ == "__main__":
    (DOCS / "images/ratios.svg").write_text(bars(ratios_in((DOCS / "measurements.md").read_text())))
