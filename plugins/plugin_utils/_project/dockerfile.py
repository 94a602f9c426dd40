# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the paths of its context that a Dockerfile reads. Pure."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import posixpath
import re
import shlex
import typing as t

HEREDOC = re.compile(r"""(?<!\S)\d?<<-?["']?(\w+)""")
VARIABLE = re.compile(r"\$(?:\{(\w+)(?::?-([^}]*)|[^}]*)\}|(\w+))")
REMOTE = re.compile(r"\w+://|git@|<<")


@dataclasses.dataclass
class Stage:
    """Holds the patterns that a stage reads, the stages that it ``needs``, and its variables."""

    values: dict[str, str]
    needs: list[str]
    sources: list[str] = dataclasses.field(default_factory=list)


def instructions_of(text: str) -> t.Iterator[tuple[str, str]]:
    """Yields each keyword in capitals with its arguments, without comments and the bodies of here-documents."""
    text = text.removeprefix("\ufeff")
    escape = "`" if re.match(r"(#.*=.*\n)*#\s*escape\s*=\s*`", text, re.IGNORECASE) else "\\"
    lines, joined = iter(text.splitlines()), ""
    for line in lines:
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        joined += line.rstrip().removesuffix(escape)
        if not line.rstrip().endswith(escape):
            keyword, rest = [*joined.split(maxsplit=1), "", ""][:2]
            for end in HEREDOC.findall(rest) if keyword.upper() in ("RUN", "COPY", "ADD") else ():
                next((each for each in lines if each.strip() == end), None)
            yield keyword.upper(), rest
            joined = ""


def words_of(text: str) -> list[str]:
    """Splits arguments in the form of JSON, or of a shell."""
    with contextlib.suppress(ValueError):
        if text.startswith("["):
            return list(map(str, json.loads(text)))
    with contextlib.suppress(ValueError):
        return shlex.split(text)
    return text.split()


def expanded(text: str, values: t.Mapping[str, str]) -> str:
    """Fills in variables. One of the base image could be anything, so it becomes a wildcard."""
    return VARIABLE.sub(lambda used: values.get(used[1] or used[3]) or used[2] or "*", text)


def note_reads(stage: Stage, keyword: str, text: str) -> None:
    """Adds what a COPY, an ADD or the mounts of a RUN read."""
    options = t.cast(re.Match[str], re.match(r"(--\S+\s+)*", text))[0]
    for mount in re.findall(r"--mount=(\S+)", options):
        keys = dict(pair.partition("=")[::2] for pair in mount.replace('"', "").split(","))
        if "from" in keys:
            stage.needs.append(keys["from"].lower())
        elif keys.get("type", "bind") == "bind":
            stage.sources.append(keys.get("source") or keys.get("src") or ".")
    if earlier := re.search(r"--from=(\S+)", options):
        stage.needs.append(earlier[1].strip('"').lower())
    elif keyword != "RUN":
        stage.sources += [word for word in words_of(text.removeprefix(options))[:-1] if not REMOTE.match(word)]


def sources_of(text: str, args: t.Mapping[str, str], target: str = "") -> list[str]:
    """Returns the patterns that the stage ``target`` reads, with the stages that it needs. `.` is the whole context."""
    top = stage = Stage({}, [])
    stages: dict[str, Stage] = {}
    count = 0
    for keyword, written in instructions_of(text):
        rest = expanded(written, top.values if keyword == "FROM" else stage.values)
        if keyword == "FROM":
            base, *name = [word for word in rest.lower().split() if not word.startswith("--")] or [""]
            stage = Stage(dict(stages[base].values) if base in stages else {}, [base])
            stages.update(dict.fromkeys([str(count), *name[1:]], stage))
            count += 1
        elif keyword in ("ARG", "ENV"):
            words = words_of(rest)
            if keyword == "ENV" and words and "=" not in words[0]:
                words = [f"{words[0]}={' '.join(words[1:])}"]
            for variable, _sign, value in (word.partition("=") for word in words):
                given = args.get(variable, value or top.values.get(variable, ""))
                stage.values[variable] = given if keyword == "ARG" else value
        elif keyword in ("COPY", "ADD", "RUN"):
            note_reads(stage, keyword, rest)
    reached = [stages.get(target.lower(), stage)]
    for each in reached:
        needed = (stages[name] for name in each.needs if name in stages)
        reached += [other for other in needed if not any(other is known for known in reached)]
    found = (posixpath.normpath(f"/{source.lstrip('/')}")[1:] or "." for each in reached for source in each.sources)
    return list(dict.fromkeys(found))
