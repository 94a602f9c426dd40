# SPDX-License-Identifier: GPL-3.0-or-later
"""What the reader found in a file, for the run's record and the preview."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

_EXAMPLES = 10


@dataclasses.dataclass
class Report:
    """Lines are those of the file. A workbook counts its rows, and JSON its records."""

    detected: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    columns: list[dict[str, str]] = dataclasses.field(default_factory=list)
    rows: int = 0
    lines_read: int = 0
    lines_header: int = 0
    lines_loaded: int = 0
    skipped: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    skipped_text: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    # What was loaded although it may be a mistake
    warnings: list[str] = dataclasses.field(default_factory=list)

    def skip(self, reason: str, line: int, lines: int = 1, text: str = "") -> None:
        self.skipped[reason] += lines
        if text and len(self.skipped_text) < _EXAMPLES:
            self.skipped_text.append({"line": line, "reason": reason, "text": text[:100]})

    def as_dict(self) -> dict[str, t.Any]:
        return {
            "detected": self.detected,
            "rows": self.rows,
            "lines": {"read": self.lines_read, "header": self.lines_header, "skipped": self.skipped.total(), "loaded": self.lines_loaded},
            "skipped": dict(self.skipped),
            "skipped_text": self.skipped_text,
            "columns": self.columns,
            "warnings": self.warnings,
        }
