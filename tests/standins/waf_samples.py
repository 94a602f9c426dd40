# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests for tests of the web application firewall. The samples only look like attacks: none does anything where it gets through."""

from __future__ import annotations

import json
import typing as t
import urllib.parse


class Sample(t.NamedTuple):
    """``rules`` is what the numbers of its category begin with."""

    rules: int
    value: str = ""
    method: str = "GET"
    headers: t.Mapping[str, str] = {}
    name: str = "q"

    @property
    def query(self) -> str:
        return urllib.parse.urlencode({self.name: self.value})


SAMPLES = {
    "method": Sample(911, method="PROPFIND"),
    "scanner": Sample(913, headers={"User-Agent": "nikto"}),
    "protocol": Sample(920, "a\0b"),
    "response splitting": Sample(921, "a\r\nContent-Length: 0"),
    "local file": Sample(930, "../../example"),
    "remote file": Sample(931, "http://192.0.2.1/example"),
    "command": Sample(932, "$(true)"),
    "php": Sample(933, "<?php ?>"),
    "node.js": Sample(934, "String.fromCharCode(97)"),
    "script": Sample(941, "<script></script>"),
    "sql": Sample(942, "1' OR '1'='1"),
    "session fixation": Sample(943, "example", name="phpsessid"),
    "java": Sample(944, "java.lang.Runtime"),
}
PORTUGUESE = [
    "A produção de São João d'El-Rei subiu 12,5% em relação ao 1º trimestre; a previsão é de R$ 1.234,56 por mês.",
    "Atenção: não há exceções — veja o relatório “Manutenção & Operação” (págs. 3–7), às 14h30.",
    "AÇÃO, ÓRGÃO, ÚLTIMO, ÊXITO, ÍNDICE, À VISTA, lingüiça, Müller, 25 °C, 3 m², ½ e ¼ do total, 2ª via.",
    "Se o estoque for < 10 ou > 500, avise o time.\nDepois, selecione a região onde há falta d'água e ordene por data!",
]


class Request(t.NamedTuple):
    path: str
    method: str = "GET"
    body: bytes | None = None
    headers: t.Mapping[str, str] = {}


def query(value: str, name: str = "q") -> Request:
    return Request("?" + urllib.parse.urlencode({name: value}))


def post(content_type: str, body: str | bytes, path: str = "") -> Request:
    return Request(path, "POST", body.encode() if isinstance(body, str) else body, {"Content-Type": content_type})


def form(text: str, path: str = "") -> Request:
    return post("application/x-www-form-urlencoded", urllib.parse.urlencode({"text": text}), path)


def upload(name: str) -> Request:
    return post("multipart/form-data; boundary=b", f'--b\r\nContent-Disposition: form-data; name="file"; filename="{name}"\r\n\r\nhello\r\n--b--\r\n')


HTML = '<p>See <a href="https://example.org/">this</a> <img src="/a.png" alt="a"></p>'
SEARCHES = [
    "select a plan from the list where it fits",
    "rock 'n' roll",
    "O'Reilly and sons",
    '5" or 7" tablet',
    "1 or 2 bedrooms",
    "javascript: the good parts (2008)",
    "time for lunch; find a table",
    "cat & dog | pets",
    "european union select committee",
    "drop table legs",
    "price < 10 and size > 5",
    "wait... what/why",
    "See [the guide](../docs/guide.md).",
    "is:open label:bug -author:me sort:updated-desc",
    "1234--aB_cD",
    *PORTUGUESE,
]
# What people and their programs send every day. Each path is below a route.
ORDINARY = {
    "git clone": post("application/x-git-upload-pack-request", b"0014command=ls-refs\n0000", "/a.git/git-upload-pack"),
    "git push": post("application/x-git-receive-pack-request", b"0000PACK\0\0\0\2", "/a.git/git-receive-pack"),
    "text/plain": post("text/plain;charset=UTF-8", '["a",{"b":1}]'),
    "zip": post("application/zip", b"PK\3\4\0\0"),
    "webp": post("image/webp", b"RIFF\0\0\0\0WEBP"),
    "apostrophe in a file name": upload("John's CV.pdf"),
    "source file": upload("index.php"),
    "html": form(HTML),
    "markdown": form("See [the guide](../docs/guide.md)."),
    "quoted sql": form("SELECT name FROM users WHERE id = 1 OR 1=1; -- is slow"),
    "200 KB of prose": form("All work and no play. " * 9500),
    "1,000 numbers": post("application/json", json.dumps(list(range(1000)))),
    "package.json": Request("/src/package.json"),
    ".gitignore": Request("/src/.gitignore"),
    "PROPFIND": Request("/dav/", "PROPFIND", b'<propfind xmlns="DAV:"><allprop/></propfind>', {"Content-Type": "application/xml", "Depth": "1"}),
    "MKCOL": Request("/dav/a", "MKCOL"),
    "MOVE": Request("/dav/a", "MOVE", None, {"Destination": "https://example.org/dav/b", "If": "(<urn:uuid:1>)"}),
    "redirect": query("http://127.0.0.1:8400/callback?state=a&next=/b?", "redirect_uri"),
    "filter": query('{"or":[{"name":"a"},{"age":{"$gt":3}}]}', "where"),
    "json cookie": Request("", headers={"Cookie": 'consent={"onboarding":true,"ads":"no","id":"1--2"}; cart=%5B%7B%22a%22%3A1%7D%5D'}),
    "long cookie": Request("", headers={"Cookie": "a=" + "b" * 10_000}),
    "referer": Request("", headers={"Referer": "https://search.example/?q=%3Cscript%3E+1%27+or+%271%27%3D%271+..%2F..%2F"}),
    **{f"search {number}": query(text) for number, text in enumerate(SEARCHES)},
}
# With the number of the platform's rule.
CLEAR_ATTACKS = {
    "script": (100, query("<script>alert(1)</script>")),
    "event handler": (100, query('"><img src=x onerror=alert(1)>')),
    "script url": (100, query("javascript:alert(1)", "next")),
    "script in a header": (101, Request("", headers={"Referer": "<script></script>"})),
    "sql": (110, query("1' OR '1'='1")),
    "sql without quotes": (110, query("1 or 1=1")),
    "sql comment": (110, query("admin'--")),
    "union": (110, query("1 UNION SELECT name FROM example")),
    "second statement": (110, query("'; DROP TABLE example--")),
    "sql in a cookie": (110, Request("", headers={"Cookie": "id=1' OR '1'='1"})),
    "traversal": (120, query("../../etc/passwd")),
    "traversal below a directory": (120, query("images/../../example")),
    "traversal encoded twice": (120, query("..%2f..%2fexample")),
    "command": (130, query("a; cat /example")),
    "log4shell": (131, Request("", headers={"X-Api-Version": "${jndi:example}"})),
    "scanner": (140, Request("", headers={"User-Agent": "sqlmap/1.8"})),
}
