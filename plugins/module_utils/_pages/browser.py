# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Visits a page as a browser does: it follows redirects, and loads the scripts and style sheets.

It asks only the application itself. A link to another application or site counts as working.
"""

from __future__ import annotations

import ipaddress
import typing as t
import urllib.parse

from .._base.https import Answer
from .counts import LOGIN
from .markup import MODULE, SCRIPT, STYLE, Markup, joined
from .site import Site, Target

# How a visit ends: with a page, with 4xx, with 429, with 5xx or no answer, or with a redirect that leads nowhere.
PAGE, REFUSED, LIMITED, ERROR, NOWHERE = "page", "refused", "limited", "error", "nowhere"
HTML, JSON = "text/html", "application/json"
REDIRECTS, MOST_REDIRECTS = (301, 302, 303, 307, 308), 10
# The files of one page that are loaded, and the bytes of an answer that are read.
MOST_FILES, LONGEST = 40, 1024 * 1024
# The proxy gives this agent no file of another release.
AGENT = "novacorrente-replay"
PAGE_TYPES = "text/html,*/*;q=0.8"

# Sends a GET with further headers to one release.
Ask = t.Callable[[Target, t.Mapping[str, str]], Answer]


class Visit(t.NamedTuple):
    """Holds what a visitor got. ``text`` says how it has ended, and ``url`` where."""

    end: str
    text: str
    url: str
    status: int = 0
    # It has ended with 401 or 403, or was sent to a login.
    needs_login: bool = False
    media: str = ""
    is_empty: bool = False
    # Whether it has scripts and styles at all, the same for those of its own site, and the files that do not load.
    kinds: t.Sequence[str] = ()
    own_kinds: t.Sequence[str] = ()
    lost: t.Sequence[str] = ()


def is_local(host: str) -> bool:
    """Tells whether a host is one that only the application's own machine or network knows."""
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return "." not in host or host.endswith((".localhost", ".invalid"))
    return address.is_private


def media_of(answer: Answer) -> str:
    return answer.headers.get("content-type", "").partition(";")[0].strip().lower()


def is_usable_as(kind: str, media: str) -> bool:
    """Tells whether a browser uses a file of this type. It is strict with style sheets and modules."""
    needed = {STYLE: "text/css", MODULE: "script"}.get(kind, "")
    return not media or (media != HTML and needed in media)


def shown(url: str) -> str:
    """Returns a URL without its login and its query, which may have a token."""
    parts = urllib.parse.urlsplit(url)
    return f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{parts.path}"[:200]


class Browser:
    """Visits the pages of one release. It loads each file once."""

    def __init__(self, site: Site, ask: Ask) -> None:
        self.site, self.ask = site, ask
        self.files: dict[tuple[str, str], str] = {}

    def visit(self, url: str) -> Visit:
        found, answer = self.load(url, PAGE_TYPES)
        if found.end != PAGE or not answer.status or "content-encoding" in answer.headers:
            return found
        if found.media != HTML:
            return found._replace(is_empty=answer.status == 200 and not answer.body.strip())
        page = Markup(answer.body.decode("utf-8", "replace"), found.url)
        files = list(page.files.items())[:MOST_FILES]
        own = {STYLE if kind == STYLE else SCRIPT for file, kind in files if self.is_ours(file, url)}
        faults = {file: self.fault_of(file, kind, url) for file, kind in files}
        lost = [f"{shown(file)}: {fault}" for file, fault in faults.items() if fault]
        is_empty = page.is_empty and len(answer.body) < LONGEST
        return found._replace(is_empty=is_empty, kinds=sorted(page.kinds), own_kinds=sorted(own), lost=lost)

    def is_ours(self, url: str, start: str) -> bool:
        """Tells whether a URL has a host name of the platform, or that of the page where the visit began."""
        host = urllib.parse.urlsplit(url).hostname or ""
        return self.site.has_name(host) or host == urllib.parse.urlsplit(start).hostname

    def dead_end(self, url: str, start: str) -> str:
        """Says why no browser gets an answer from a URL, if that is known without asking."""
        parts = urllib.parse.urlsplit(url)
        if not self.is_ours(url, start):
            return "visitors cannot reach that host" if is_local(parts.hostname or "") else ""
        if parts.port not in (None, 443 if parts.scheme == "https" else 80):
            return "the edge does not serve that port"
        return "" if self.site.route_of(url) else "no route has that path"

    def load(self, start: str, accepted: str, page: str = "") -> tuple[Visit, Answer]:
        """Follows the redirects from a URL, which the ``page`` may name. The answer is empty if they lead away."""
        url, needs_login, headers = start, False, {"Accept": accepted, "User-Agent": AGENT}
        for redirects in range(MOST_REDIRECTS):
            to = f"a redirect to {shown(url)}: " if redirects else ""
            is_web = url.startswith(("http://", "https://"))
            if is_web and (fault := self.dead_end(url, page or start)):
                return Visit(NOWHERE, to + fault, url, needs_login=needs_login), Answer()
            if not (is_web and self.is_ours(url, page or start) and self.site.route_of(url)["own"]):
                return Visit(PAGE, f"a redirect to {shown(url)}", url, needs_login=needs_login), Answer()
            answer = self.ask(self.site.target_of(url), headers)
            if answer.status not in REDIRECTS:
                return ended(answer, url, to, needs_login), answer
            following = joined(url, answer.headers["location"]) if "location" in answer.headers else ""
            if not following:
                return Visit(NOWHERE, "a redirect without a valid location", url), answer
            needs_login |= bool(LOGIN.search(path_in(following))) and not LOGIN.search(path_in(start))
            # Some sites set a cookie, and redirect to the same page.
            if "set-cookie" in answer.headers:
                headers["Cookie"] = answer.headers["set-cookie"].partition(";")[0]
            url = following
        return Visit(NOWHERE, "it redirects in a loop", url), Answer()

    def fault_of(self, url: str, kind: str, page: str) -> str:
        """Says why a browser would not use a script or a style sheet. Empty if it would."""
        if (url, kind) not in self.files:
            found, answer = self.load(url, "text/css,*/*;q=0.1" if kind == STYLE else "*/*", page)
            if found.end not in (PAGE, LIMITED):
                fault = found.text
            elif url.startswith("http://"):
                fault = "browsers do not load it over plain HTTP"
            elif found.end == PAGE and answer.body and not is_usable_as(kind, found.media):
                fault = f"the answer is {found.media}"
            else:
                fault = ""
            self.files[url, kind] = fault
        return self.files[url, kind]


def path_in(url: str) -> str:
    return urllib.parse.urlsplit(url).path


def ended(answer: Answer, url: str, redirect: str, needs_login: bool) -> Visit:
    """Returns the visit that has ended with an answer. ``redirect`` begins the text, if one has led there."""
    if answer.problem:
        return Visit(ERROR, redirect + answer.error, url)
    status = answer.status
    end = ERROR if status >= 500 else LIMITED if status == 429 else REFUSED if status >= 400 else PAGE
    if end == REFUSED and redirect and status not in (401, 403):
        end = NOWHERE
    return Visit(end, f"{redirect}status {status}", url, status, needs_login or status in (401, 403), media_of(answer))
