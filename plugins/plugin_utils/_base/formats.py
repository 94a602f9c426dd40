# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The formats that a role's meta/formats.yml gives its options: what each accepts, and what it is turned into.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import cron
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_time_zone
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.sizes import SPELLINGS

# Control characters, what YAML takes for a line end, and what it or UTF-8 cannot hold.
CONTROL = re.compile("[\x00-\x1f\x7f-\x9f\u2028\u2029\ud800-\udfff\ufeff\ufffe\uffff]")
# croniter's additions to cron: the last day, the nearest working day, the nth weekday, and any.
CRON_EXTENSION = re.compile(r"(?<![a-z])l[0-7]?(?![a-z])|[0-9]+w|w[0-9]+|\w+#[1-5]|\?", re.IGNORECASE)
PORT_NUMBER = r"(?!0+$)([0-9]{1,4}|[0-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])"
ENDPOINT = rf"(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+):{PORT_NUMBER}"


@dataclasses.dataclass(frozen=True)
class Format:
    accepted: str
    accepts: t.Callable[[t.Any], object]
    convert: t.Callable[[t.Any], t.Any] | None = None


def matching(pattern: str) -> t.Callable[[t.Any], bool]:
    return lambda value: not CONTROL.search(str(value)) and bool(re.fullmatch(pattern, str(value)))


def is_network(value: t.Any) -> bool:
    try:
        ipaddress.ip_network(str(value), strict=False)
    except ValueError:
        return False
    # Python also takes a netmask and an IPv6 scope, which nftables does not.
    return bool(re.fullmatch(r"[0-9a-fA-F.:]+(/[0-9]{1,3})?", str(value)))


def is_five_cron_fields(value: t.Any) -> bool:
    """A range that wraps around, such as 22-2, is in order for the scheduler, so its ends are checked one by one."""
    fields = str(value).split()
    if len(fields) != 5 or CONTROL.search(str(value)) or not str(value).isascii():
        return False
    fields = [CRON_EXTENSION.sub("1", field) if number in (2, 4) else field for number, field in enumerate(fields)]
    try:
        cron.parse(" ".join(re.sub(r"(?<=\w)-(?=\w)", ",", field) for field in fields))
    except ValueError:
        return False
    return True


def each_matching(pattern: str) -> t.Callable[[t.Any], bool]:
    """For an item of a list that a program gets joined by commas, so that one item may hold several."""
    return lambda value: all(map(matching(f"({pattern})?"), map(str.strip, str(value).split(","))))


def repaired_pem(value: t.Any) -> t.Any:
    """Files that were joined without a line end between them get one, and lose a byte order mark."""
    return re.sub(r"(-----END [A-Z0-9 ]+-----)[ \t]*(?=-----BEGIN )", "\\1\n", str(value).replace("\ufeff", ""))


def between(low: float, high: float) -> Format:
    return Format(f"a number from {low} to {high}", lambda value: not isinstance(value, (int, float)) or low <= value <= high)


LINE = Format("a text on one line, without control characters", matching(".*"))
NOT_NEGATIVE = Format("a number that is not negative", between(0, 2**63).accepts)
FORMATS = {
    "text": Format("any text", lambda value: True),
    "line": LINE,
    "word": Format("letters, digits and . _ - + : / @ = , * ? [ ]", matching(r"[\w.+:/@=,*?\[\]-]*")),
    "name": Format("letters, digits and . _ - @", matching(r"[\w.@-]+")),
    "identifier": Format("letters, digits and _", matching("[A-Za-z0-9_]+")),
    "email": Format("an e-mail address without a name, such as team@example.org", each_matching(r"[\w.+'-]+@[\w.-]+")),
    "no_quotes": Format("a text on one line, without double quotes", matching('[^"]*')),
    "path": Format("an absolute path of letters, digits and . _ - + @ = /", matching(r"/[\w.+@=/-]*")),
    "mount": Format("an absolute path without a colon", matching("/[^:]*")),
    "calendar": Format("a calendar event of systemd, such as *-*-* 03:30 or daily", matching(r"[\w *:,./~+-]+")),
    "certificate_name": Format("a host name, or a wildcard such as *.example.org", matching(r"(\*\.)?[A-Za-z0-9][A-Za-z0-9-]*(\.[A-Za-z0-9-]+)*")),
    "interface": Format("the name of a network interface, of at most 15 characters", matching(r"([A-Za-z0-9_][A-Za-z0-9_.:-]{0,14}\*?)?")),
    "network": Format("an IP address or a network such as 192.0.2.0/24, and no DNS name", is_network),
    "network4": Format("an IPv4 address or a network such as 192.0.2.0/24, and no DNS name", lambda value: is_network(value) and ":" not in value),
    "proxy": Format(
        "cloudflare, an IP address or a network such as 192.0.2.0/24, and no DNS name",
        lambda value: value == "cloudflare" or is_network(value),
    ),
    # Validation has a finding of its own for what is no address after this.
    "address": Format("an IPv4 address or a DNS name", LINE.accepts, lambda value: ipv4(str(value))),
    "registry": Format("a host and its port without https://, such as registry.example.org:5000", matching(r"([\w.-]+(:[0-9]{1,5})?(/[\w.-]+)*)?")),
    "url": Format("an http:// or https:// URL without a login or a query", matching(r"(https?://[\w.-]+(:[0-9]{1,5})?(/[\w.~/-]*)?)?")),
    "endpoint": Format("a host and its port without https://, such as s3.example.org:443", matching(f"({ENDPOINT})?")),
    "endpoints": Format("a host and its port, such as 192.0.2.11:26379", each_matching(ENDPOINT)),
    "origins": Format(
        "an origin such as https://app.example.org, without a path, a slash at its end or a wildcard",
        each_matching(r"https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?"),
    ),
    "tables": Format("* or a name of lower-case letters, digits and _", each_matching(r"\*|[a-z][a-z0-9_]{0,62}")),
    "database": Format("at most 38 letters, digits, - and _", matching("[A-Za-z0-9_-]{0,38}")),
    "cron": Format("five cron fields, such as 0 2 * * *, and no alias such as @daily", is_five_cron_fields),
    "time_zone": Format("a name of the IANA database, such as Etc/UTC", lambda value: LINE.accepts(value) and is_time_zone(str(value))),
    "pem": Format("PEM", lambda value: True, repaired_pem),
    # For a quoted string of nginx, which has no way to write a dollar sign.
    "header": Format(
        "a text on one line, without backslashes, and with $ only in $host, $scheme and $request_id",
        matching(r'([^$\\]|\\"|\$(host|scheme|(edge_)?request_id)\b)*'),
        lambda value: re.sub(r'\\?"', r'\\"', str(value)),
    ),
    "port": between(1, 65535),
    **{f"{program}_size": Format(spelling.accepted, spelling.accepts, spelling.spell) for program, spelling in SPELLINGS.items()},
}


def format_of(given: t.Any) -> Format:
    """An entry of meta/formats.yml: the name of a format, or the least and the greatest number."""
    return FORMATS[given] if isinstance(given, str) else between(*given)
