# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of the preset worker, after pipeline/config.py of the example.

It checks the structure of the tables. Only the image can check their SQL, and the values of options and rules.
"""

from __future__ import annotations

import re
import typing as t

from .._base.characters import first_odd
from .._base.values import Hosts, Values
from .findings import Findings
from .preset_settings import check_not_null, no_match, refuse
from .scheduler import check_scheduler
from .tier import Tier
from .wording import listing, show

NAME = re.compile(r"[a-z][a-z0-9_]{0,62}")
URI = re.compile(r"file:///.*|(s3|https?)://.+", re.DOTALL)
VALUES = ("locale", "types", "dateformat", "timestampformat", "decimal_separator", "nullstr")
ROWS = ("header", "header_rows", "skip", "skip_footer")
OPTIONS = {
    "csv": ("delimiter", "quote", "escape", "comment", "encoding", *ROWS, *VALUES),
    "json": ("records", "encoding", *VALUES),
    "xlsx": ("sheet", *ROWS, *VALUES),
    "parquet": (),
}
# The required and the optional keys of each rule.
RULES = {
    "not_null": (("columns",), ()),
    "unique": ((), ("columns",)),
    "range": (("column",), ("min", "max")),
    "accepted_values": (("column", "values"), ()),
    "row_count": ((), ("min", "max")),
    "expression": (("sql",), ()),
}


def dictionaries_in(value: t.Any) -> list[dict[str, t.Any]]:
    return [item for item in value if isinstance(item, dict)] if isinstance(value, list) else []


def gold_names(tables: t.Any) -> list[str]:
    names = []
    for table in dictionaries_in(tables):
        names += [str(gold["name"]) for gold in dictionaries_in(table.get("gold", [table])) if "name" in gold]
    return names


class Tables:
    """Checks the tables of one host. ``place`` is always the path of a part, such as worker_tables[0].source."""

    def __init__(self, findings: Findings, host: str) -> None:
        self.findings, self.host = findings, host

    def refuse(self, place: str, problem: str, accepted: str) -> None:
        refuse(self.findings, self.host, place, problem, accepted)

    def has_keys(self, value: t.Any, place: str, required: t.Sequence[str], optional: t.Sequence[str]) -> bool:
        keys = [*(f"{key} (required)" for key in required), *optional]
        accepted = f"a dictionary with {listing(keys) or 'no keys'}"
        if not isinstance(value, dict):
            self.refuse(place, "is no dictionary", accepted)
        elif unknown := [show(str(key).partition(":")[0]) for key in value if key not in (*required, *optional)]:
            self.refuse(place, f"has the unknown key {listing(unknown)}", accepted)
        elif missing := [key for key in required if key not in value]:
            self.refuse(place, f"lacks {listing(missing)}", accepted)
        else:
            return True
        return False

    def is_one_of(self, value: t.Any, place: str, choices: t.Collection[str]) -> bool:
        if isinstance(value, str) and value in choices:
            return True
        self.refuse(place, f"is {show(value)}", f"one of {', '.join(choices)}")
        return False

    def check_named(self, table: Values, place: str) -> None:
        """Checks the name and the key of a table, or of a gold table."""
        if not isinstance(table["name"], str) or not NAME.fullmatch(table["name"]):
            accepted = "a letter, then letters, digits and _, in lower case, at most 63"
            self.refuse(f"{place}.name", f"is {show(table['name'])}", accepted)
        key = table.get("key", "absent")
        columns = key if isinstance(key, list) and key else [key]
        if not all(isinstance(column, str) and column for column in columns):
            self.refuse(f"{place}.key", f"is {show(key)}", "a list of column names")
        elif odd := [show(column) for column in columns if first_odd(column[0] + column[-1])]:
            no_match(self.findings, self.host, f"{place}.key", f"has {listing(odd)}", "the names of columns")

    def check_rules(self, rules: t.Any, place: str) -> None:
        if rules is not None and dictionaries_in(rules) != rules:
            self.refuse(place, "is no list of rules", "a list of dictionaries with the key rule")
            return
        for index, rule in enumerate(rules or ()):
            here = f"{place}[{index}]"
            if self.is_one_of(rule.get("rule"), f"{here}.rule", RULES):
                required, optional = RULES[rule["rule"]]
                self.has_keys(rule, here, ("rule", *required), (*optional, "severity", "name"))
                self.is_one_of(rule.get("severity", "error"), f"{here}.severity", ("error", "warn"))

    def check_source(self, source: t.Any, place: str, files: list[str]) -> None:
        if not self.has_keys(source, place, ("uri", "format"), ("options",)):
            return
        # A URL may have a token, and is not shown.
        uri = str(source["uri"])
        if not URI.fullmatch(uri):
            accepted = "file:///sources/NAME, s3://BUCKET/KEY or https://HOST/PATH"
            self.refuse(f"{place}.uri", "is no URI that the worker reads", accepted)
        elif files and uri.startswith("file:///sources/") and uri not in files:
            problem = f"is {show(uri)}, which worker_source_files does not have"
            no_match(self.findings, self.host, f"{place}.uri", problem, f"one of {', '.join(files)}")
        if self.is_one_of(source["format"], f"{place}.format", OPTIONS) and source.get("options") is not None:
            self.has_keys(source["options"], f"{place}.options", (), OPTIONS[source["format"]])

    def check_table(self, table: Values, place: str, files: list[str]) -> None:
        if not self.has_keys(table, place, ("name", "source"), ("key", "silver", "gold")):
            return
        self.check_named(table, place)
        self.check_source(table["source"], f"{place}.source", files)
        if "silver" in table and self.has_keys(table["silver"], f"{place}.silver", (), ("sql", "rules")):
            self.check_rules(table["silver"].get("rules"), f"{place}.silver.rules")
        if "gold" not in table:
            return
        if not isinstance(table["gold"], list) or not table["gold"]:
            self.refuse(f"{place}.gold", "is no list of tables", "a list of one or more gold tables")
            return
        for index, gold in enumerate(table["gold"]):
            here = f"{place}.gold[{index}]"
            if self.has_keys(gold, here, ("name",), ("sql", "key", "rules")):
                self.check_named(gold, here)
                self.check_rules(gold.get("rules"), f"{here}.rules")

    def check(self, values: Values) -> None:
        tables = dictionaries_in(values.get("worker_tables"))
        files = [f"file:///{file.get('path')}" for file in dictionaries_in(values.get("worker_source_files"))]
        for index, table in enumerate(tables):
            self.check_table(table, f"worker_tables[{index}]", files)
        for names in ([str(table["name"]) for table in tables if "name" in table], gold_names(tables)):
            for name in sorted({name for name in names if names.count(name) > 1}):
                self.refuse("worker_tables", f"has two tables named {show(name)}", "a name of its own for each table")


def check_worker(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    check_scheduler(findings, name, tier, members, hosts)
    for host in members:
        check_not_null(findings, host, hosts[host], ("worker_tables", "worker_source_files", "worker_sentinels"))
        Tables(findings, host).check(hosts[host])
