# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases of a small shop, its visitors, and the verdict that each change deserves. The verdicts are model-labelled.

A release is a function from a request to an answer. All of them pass their health check at /up.
"""

from __future__ import annotations

import re
import typing as t

DOMAIN = "shop.test"
HTML, CSS, SCRIPT, JSON = "text/html; charset=utf-8", "text/css", "text/javascript", "application/json"


class Request(t.NamedTuple):
    method: str
    path: str
    cookie: str = ""


class Answer(t.NamedTuple):
    status: int
    body: str = "no"
    media: str = "text/plain"
    location: str = ""
    cookie: str = ""


Release = t.Callable[[Request], Answer]
Visitors = t.Mapping[Request, float]
SESSION = "session=good"


def page(text: str, style: str = "/static/app.css", script: str = "/static/app.js") -> Answer:
    head = f'<link rel="stylesheet" href="{style}">' * bool(style) + f'<script src="{script}"></script>' * bool(script)
    return Answer(200, f"<!doctype html><html><head><title>Shop</title>{head}</head><body>{text}</body></html>", HTML)


def to(location: str, status: int = 302) -> Answer:
    return Answer(status, location=location)


def shop(request: Request) -> Answer:
    """The release that runs."""
    method, path, is_known = request.method, request.path, request.cookie == SESSION
    files = {"/static/app.css": Answer(200, "p {}", CSS), "/static/app.js": Answer(200, "go()", SCRIPT)}
    if method == "POST" and path == "/login":
        return to("/account", 303) if is_known else Answer(401)
    if method == "POST":
        return Answer(404) if path != "/orders" else Answer(201, "{}", JSON) if is_known else Answer(401)
    if path == "/account":
        return page("Your orders") if is_known else to("/login?next=/account")
    if path == "/api/me":
        return Answer(200, '{"name": "Ana"}', JSON) if is_known else Answer(401)
    if path == "/api/products":
        return Answer(200, "[1, 2]", JSON)
    if path == "/help":
        return to("/help/", 301)
    if path in ("/", "/up", "/about", "/help/", "/login", "/terms") or re.fullmatch(r"/products/[1-5]", path):
        return page(f"Welcome to {path}")
    return files.get(path, Answer(404))


def changed(rules: t.Mapping[str, Answer | Release], base: Release = shop) -> Release:
    """Returns a release whose answers differ where `METHOD path` matches one of the expressions."""

    def release(request: Request) -> Answer:
        for pattern, answer in rules.items():
            if re.fullmatch(pattern, f"{request.method} {request.path}") and request.path != "/up":
                return answer(request) if callable(answer) else answer
        return base(request)

    return release


def restyled(style: str, script: str, base: Release = shop) -> Release:
    """Returns a release whose pages name other files."""

    def release(request: Request) -> Answer:
        answer = base(request)
        return page(request.path, style, script) if answer.media == HTML else answer

    return release


def get(path: str, cookie: str = "") -> Request:
    return Request("GET", path, cookie)


# How often each request comes. Some of them get 401 or 404 from every release.
MIXED: Visitors = {
    get("/"): 20,
    get("/about"): 6,
    get("/help"): 4,
    get("/login"): 4,
    get("/terms"): 0.6,
    **{get(f"/products/{number}"): 3 for number in range(1, 8)},
    get("/api/products"): 8,
    get("/static/app.css"): 5,
    get("/static/app.js"): 5,
    get("/account", SESSION): 8,
    get("/account"): 2,
    get("/api/me", SESSION): 8,
    get("/api/me"): 6,
    get("/favicon.ico"): 3,
    get("/wp-login.php"): 3,
    Request("POST", "/orders", SESSION): 8,
    Request("POST", "/orders"): 1,
    Request("POST", "/login", SESSION): 2,
    Request("POST", "/login"): 2,
}
SCANNED: Visitors = {
    **MIXED,
    **{get(f"/{folder}/{name}.php"): 6 for folder in ("wp", "old", "admin", "test") for name in "abcdefghijklmnopqrst"},
    get("/products/999"): 40,
    Request("POST", "/login"): 60,
}
API_CLIENTS: Visitors = {request: often for request, often in MIXED.items() if request.path.startswith("/api/")}

# What finds a bad release first. A replay that needs no visitors finds it on a quiet site too.
ANY_REPLAY, REPLAY, LIVE, GOOD = "a replay, also without visitors", "a replay", "live traffic", "nothing"


class Case(t.NamedTuple):
    found_by: str
    new: Release
    # A part of the failure, or of the remarks on a good release.
    said: str = ""
    old: Release = shop
    visitors: Visitors = MIXED
    changed_pages: t.Sequence[str] = ()


ONLY_API = changed({r"\w+ /(?!api/).*": Answer(404)})
SINGLE_PAGE = changed({r"GET /(?!static/|api/).*": page("")})
NEW_FILES = {"GET /static/app-2.css": Answer(200, "a {}", CSS), "GET /static/app-2.js": Answer(200, "run()", SCRIPT)}
FOR_MEMBERS = {r"GET /(?!login|static/).*": lambda each: shop(each) if each.cookie else to("/login")}

CASES = {
    "404 for everything": Case(ANY_REPLAY, changed({".*": Answer(404)}), "GET /: status 404"),
    "400 for the host name": Case(ANY_REPLAY, changed({".*": Answer(400)}), "GET /: status 400"),
    "403 for the home page": Case(ANY_REPLAY, changed({"GET /": Answer(403)}), 'changed_pages: ["/"]'),
    "a redirect loop": Case(ANY_REPLAY, changed({".*": lambda each: to(f"https://{DOMAIN}{each.path}")}), "a loop"),
    "a redirect to a missing page": Case(ANY_REPLAY, changed({"GET /": to("/home")}), "/home"),
    "a redirect to localhost": Case(ANY_REPLAY, changed({"GET /": to("http://localhost:3000/")}), "localhost:3000"),
    "a lost style sheet": Case(ANY_REPLAY, changed({"GET /static/app.css": Answer(404)}), "/static/app.css"),
    "a script that was not built": Case(ANY_REPLAY, restyled("/static/app.css", "/static/new.js"), "/static/new.js"),
    "a page in place of a script": Case(ANY_REPLAY, changed({"GET /static/app.js": page("Home")}), "text/html"),
    "styles over plain HTTP": Case(ANY_REPLAY, restyled(f"http://{DOMAIN}/static/app.css", "/static/app.js"), "HTTP"),
    "pages that name no styles": Case(ANY_REPLAY, restyled("", "/static/app.js"), "no styles"),
    "an empty home page": Case(ANY_REPLAY, changed({"GET /": Answer(200, "", HTML)}), "empty"),
    "a login for the whole site": Case(ANY_REPLAY, changed(FOR_MEMBERS), 'changed_pages: ["/*"]'),
    "lost product pages": Case(REPLAY, changed({"GET /products/.*": Answer(404)}), 'changed_pages: ["/products/*"]'),
    "500 on one page": Case(REPLAY, changed({"GET /about": Answer(500)}), "GET /about: status 500"),
    "a redirect to the inner port": Case(REPLAY, changed({"GET /help": to(f"http://{DOMAIN}:8080/help/")}), ":8080"),
    "a page in place of the API": Case(REPLAY, changed({"GET /api/.*": page("Home")}), "text/html"),
    "an API that lost its routes": Case(REPLAY, changed({".*": Answer(404)}), "/api/", ONLY_API, API_CLIENTS),
    "no fallback of a single page": Case(
        REPLAY,
        changed({r"GET /[^.]+": Answer(404)}, SINGLE_PAGE),
        "404",
        SINGLE_PAGE,
    ),
    "403 for all orders": Case(LIVE, changed({"POST /orders": Answer(403)}), "POST /orders"),
    "500 for all orders": Case(LIVE, changed({"POST /orders": Answer(500)}), "POST /orders"),
    "all tokens are refused": Case(LIVE, changed({"GET /api/me": Answer(401)}), "GET /api/me"),
    "all sessions are lost": Case(LIVE, changed({"GET /account": to("/login?next=/account")}), "GET /account"),
    "nobody can log in": Case(
        LIVE,
        changed({"POST /login": Answer(401)}),
        "POST /login",
        visitors={**MIXED, Request("POST", "/login", SESSION): 10},
    ),
    "a loop behind the login": Case(
        LIVE,
        changed({"GET /account": lambda each: to("/account") if each.cookie else shop(each)}),
        "GET /account",
    ),
    "the same release": Case(GOOD, shop),
    "a removed rare page": Case(GOOD, changed({"GET /terms": Answer(404)}), "/terms"),
    "a new login on a rare page": Case(GOOD, changed({"GET /terms": to("/login?next=/terms")}), "/terms"),
    "a new login that was declared": Case(GOOD, changed(FOR_MEMBERS), changed_pages=["/*"]),
    "a removed page that was declared": Case(GOOD, changed({"GET /about": Answer(410)}), changed_pages=["/about"]),
    "an API whose root is 404": Case(GOOD, ONLY_API, "", ONLY_API, API_CLIENTS),
    "scanners cause most requests": Case(GOOD, shop, visitors=SCANNED),
    "a moved page": Case(GOOD, changed({"GET /about": to("/team", 301), "GET /team": page("Team")})),
    "a page that moved to another site": Case(GOOD, changed({"GET /about": to("https://blog.example.org/about")})),
    "renamed scripts and styles": Case(
        GOOD,
        changed({**NEW_FILES, r"GET /static/app\..*": Answer(404)}, restyled("/static/app-2.css", "/static/app-2.js")),
    ),
    "open pages that ask for the files of the old build": Case(
        GOOD,
        shop,
        old=changed({"GET /(assets|_next)/.*": Answer(200, "{}", JSON)}),
        visitors={**MIXED, get("/assets/index-Bx3f9kLm.js"): 30, get("/_next/data/k3JfH82hs/cart.json"): 30},
    ),
    "styles from another site": Case(GOOD, restyled("https://cdn.example.org/app.css", "/static/app.js")),
    "a style sheet that both lack": Case(GOOD, restyled("/b.css", "/static/app.js"), "", restyled("/a.css", "")),
    "a redirect that sets a cookie": Case(
        GOOD,
        changed({"GET /terms": lambda each: shop(each) if each.cookie else to("/terms")._replace(cookie="a=1")}),
    ),
    "a fix": Case(GOOD, shop, "", changed({"GET /about": Answer(500), "GET /api/.*": Answer(404)})),
}
