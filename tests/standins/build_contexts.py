# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules of .dockerignore, each with the files that it leaves out. A test compares them with Docker."""

FILES = ("a.log", "A.LOG", "b+c.txt", "docs/a.log", "docs/keep.md", "docs/deep/keep.md", "src/docs/x", "é 1")
DOCS = {"docs/a.log", "docs/keep.md", "docs/deep/keep.md"}
IGNORED = {
    "# a.log\n\n.": set(),
    "*.log": {"a.log"},
    "**/*.log": {"a.log", "docs/a.log"},
    "\ufeff/docs/\r\n ./b+c.txt \r\n": {*DOCS, "b+c.txt"},
    "**/docs": {*DOCS, "src/docs/x"},
    "docs/**\n!docs/keep.md": DOCS - {"docs/keep.md"},
    "docs\n!docs/deep/keep.md": DOCS - {"docs/deep/keep.md"},
    "!docs/keep.md\ndocs": DOCS,
    "*\n!src": set(FILES) - {"src/docs/x"},
    "[a-b]?log\n? 1": {"a.log", "é 1"},
}
