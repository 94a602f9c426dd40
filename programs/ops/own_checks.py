# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes the lines that the platform's own checks leave in a log. A line that leaves a doubt is shown. Pure."""

from __future__ import annotations

import ipaddress
import json
import re
import typing as t

# The proxy beside an application, which asks only for the health path.
PROXY_AGENT = "novacorrente-check"
AGENT = re.compile(rf"{PROXY_AGENT}|novacorrente-(gate|probe)|Blackbox.Exporter/[\w.+~-]+")
# Patroni's, after each of its polls.
HEARTBEAT = re.compile(
    r"[\d :,-]+ INFO: no action\. I am \([\w.-]+\), "
    r"(the (standby )?leader with the lock|a secondary, and following a (standby )?leader \([\w.-]+\))"
)
# The request and its status, as nginx, Apache, Gunicorn, Uvicorn, Django and Express write them.
REQUEST = re.compile(r'\b(?P<method>[A-Z]{3,9}) (?P<path>/\S*)(?: HTTP/[\d.]+"?)?(?: (?P<status>\d{3})\b)?')
QUOTED = re.compile(r'"([^"]*)"')
PAIR = re.compile(r'(?:^|(?<= ))([\w.-]+)=("(?:[^"\\]|\\.)*"|\S*)')
COLOUR = re.compile(r"\x1b\[[0-9;]*m")
TROUBLE = re.compile(r"\b(warn|warning|error|exception|fatal|critical|panic)\b", re.IGNORECASE)
# What an unquoted user agent has, such as curl/8.
PRODUCT = re.compile(r"[A-Za-z]/v?\d")
WORD = re.compile(r"[\w:./]+")
# The last word of a key in JSON or logfmt.
KEYS = {
    "method": "method",
    **dict.fromkeys(("path", "uri", "url"), "path"),
    **dict.fromkeys(("status", "statuscode", "code"), "status"),
    **dict.fromkeys(("agent", "useragent", "ua"), "agent"),
    **dict.fromkeys(("level", "severity", "err", "error", "exception"), "trouble"),
}
PRIVATE = "10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 172.16.0.0/12 192.168.0.0/16 198.18.0.0/15 ::1 fc00::/7 fe80::/10"
NETWORKS = [ipaddress.ip_network(network) for network in PRIVATE.split()]


class Request(t.NamedTuple):
    """What a line does not say is empty."""

    status: str = ""
    method: str = ""
    path: str = ""
    agent: str = ""


def pairs_of(value: t.Any, key: str = "") -> t.Iterator[tuple[str, str]]:
    if isinstance(value, dict):
        for name, item in value.items():
            yield from pairs_of(item, name)
    elif isinstance(value, list):
        for item in value:
            yield from pairs_of(item, key)
    elif value is not None:
        yield key, str(value)


def from_pairs(pairs: t.Iterable[tuple[str, str]]) -> Request:
    """A visitor may have added a key, so one with two values leaves the request unknown."""
    found: dict[str, str] = {}
    for key, value in pairs:
        meaning = KEYS.get(re.split(r"[._-]", key.lower())[-1])
        if meaning == "trouble":
            if value.lower() not in ("", "trace", "debug", "info", "notice", "10", "20", "30"):
                return Request()
        elif meaning and value and found.setdefault(meaning, value) != value:
            return Request()
    return Request(**found)


def from_text(line: str, found: re.Match[str]) -> Request:
    before, after = line[: found.start()], line[found.end() :]
    if TROUBLE.search(f"{before} {after}"):
        return Request()
    # The referrer, the user agent and X-Forwarded-For. A check has no referrer.
    quoted = [each for each in QUOTED.findall(after) if each != "-" and not address_of(each.partition(",")[0])]
    named = PRODUCT.search(AGENT.sub("", after)) or AGENT.search(after)
    agent = " ".join(quoted) or (named[0] if named else "")
    return Request(found["status"] or "", found["method"], found["path"], agent)


def request_of(line: str) -> Request:
    if line.startswith("{"):
        try:
            return from_pairs(pairs_of(json.loads(line)))
        except (ValueError, RecursionError):
            return Request()
    if found := REQUEST.search(line):
        return from_text(line, found)
    return from_pairs((key, value.strip('"')) for key, value in PAIR.findall(line))


def address_of(word: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """``word`` may end with a port."""
    for text in (word, word.rpartition(":")[0]):
        if text.count(".") == 3 or text.count(":") == 7 or "::" in text:
            try:
                address = ipaddress.ip_address(text)
            except ValueError:
                continue
            return getattr(address, "ipv4_mapped", None) or address
    return None


def is_private(address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> bool:
    return any(address in network for network in NETWORKS)


def names_outsider(line: str, own: t.Container[str]) -> bool:
    addresses = [address for address in map(address_of, WORD.findall(line)) if address]
    return not all(is_private(address) or str(address) in own for address in addresses)


def is_passed_check(line: str, health: str, own: t.Container[str] = ()) -> bool:
    """``health`` is the application's health path, and ``own`` has this host's addresses."""
    line = COLOUR.sub("", line).strip()
    if HEARTBEAT.fullmatch(line):
        return True
    has_health = health not in ("", "/")
    if not (AGENT.search(line) or (has_health and health in line)):
        return False
    request = request_of(line)
    if not re.fullmatch(r"[23]\d\d", request.status) or request.method not in ("", "GET", "HEAD"):
        return False
    if not request.agent:
        return has_health and request.path == health and not names_outsider(line, own)
    if not AGENT.fullmatch(request.agent):
        return False
    if request.agent == PROXY_AGENT and health and request.path not in ("", health):
        return False
    # Anyone can send our user agent, so the address has to be ours too.
    return not names_outsider(line, own)
