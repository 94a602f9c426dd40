# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads which scripts and style sheets an HTML page names, and whether it shows anything. Pure."""

from __future__ import annotations

import contextlib
import html.parser
import urllib.parse

SCRIPT, MODULE, STYLE = "script", "module", "style"
# Elements that show something without a text, and those whose text is not shown.
SHOWING = {"script", "img", "svg", "video", "iframe", "frame", "object", "embed", "canvas", "input"}
HIDING = {"title", "style", "script"}


class Markup(html.parser.HTMLParser):
    """Holds what a page has. ``files`` has the kind of each file by its URL, and ``kinds`` also inline ones."""

    def __init__(self, text: str, url: str) -> None:
        super().__init__()
        self.base, self.has_base, self.inside = url, False, ""
        self.files: dict[str, str] = {}
        self.kinds: set[str] = set()
        self.is_empty = True
        # The parser gives up on some broken declarations. A browser has what came before them too.
        with contextlib.suppress(AssertionError, NotImplementedError):
            self.feed(text)
            self.close()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: (value or "").strip() for name, value in attrs}
        relations = given.get("rel", "").lower().split() if tag == "link" else []
        self.inside = tag
        self.is_empty &= tag not in SHOWING
        if tag == "base" and given.get("href") and not self.has_base:
            self.base, self.has_base = self.resolved(given["href"]) or self.base, True
        elif tag == "script":
            self.add(given.get("src", ""), MODULE if given.get("type") == "module" else SCRIPT)
        elif tag == "style" or "stylesheet" in relations:
            self.add(given.get("href", ""), STYLE)
        elif "modulepreload" in relations:
            self.add(given.get("href", ""), MODULE)

    def handle_endtag(self, tag: str) -> None:
        self.inside = ""

    def handle_data(self, data: str) -> None:
        self.is_empty &= self.inside in HIDING or not data.strip()

    def add(self, link: str, kind: str) -> None:
        self.kinds.add(STYLE if kind == STYLE else SCRIPT)
        url = self.resolved(link) if link else ""
        if url.startswith(("http://", "https://")):
            self.files.setdefault(url, kind)

    def resolved(self, link: str) -> str:
        return joined(self.base, link)


def joined(base: str, link: str) -> str:
    """Returns the URL of a link without its fragment. Empty if it is not valid."""
    try:
        parts = urllib.parse.urlsplit(urllib.parse.urljoin(base, link))
        # Reading the port checks it.
        return parts._replace(fragment="").geturl() if parts.port != 0 else ""
    except ValueError:
        return ""
