# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded texts that YAML, word splitting, Compose or a shell like to change, and the ways in which people write them."""

from __future__ import annotations

import json
import random

# Without quotes YAML reads each as something else than this text.
NUMBERS = "1.10 027 0o17 0x1F 1_000 12:30 190:20:30.15 12345678901.123456789010 1.0e+3 .inf -.INF .nan +12 -0 0.50"
WORDS = "NO no off On yes True FALSE null ~ 2024-06-20 2024-06-20T10:00:00Z 2001-12-14t21:59:43.10-05:00"
UNQUOTED = f"{NUMBERS} {WORDS}".split()
PIECES = [*"$'\"\\#%:,=*~&;|<>!@-é日😀yn0a \n\t\r\x7f\x85\u2028", "$$", "$HOME", "$(id)", "`id`", "%n", "1e3", "  "]
# Variables that a shell sets itself, or drops.
NAMES = ["IFS", "PS1", "PS4", "PWD", "OLDPWD", "SHLVL", "PPID", "OPTIND", "RANDOM", "LINENO", "EPOCHSECONDS", "FUNCNAME", "HOSTNAME", "_", "a.b", "a-b"]


def written(chance: random.Random) -> tuple[str, str]:
    """A text, and its form in a file."""
    if chance.random() < 0.4:
        text = chance.choice(UNQUOTED)
        return text, text
    text = "".join(chance.choices(PIECES, k=chance.randint(0, 8)))
    if text.isprintable() and chance.random() < 0.5:
        return text, "'" + text.replace("'", "''") + "'"
    return text, '"' + "".join(json.dumps(char)[1:-1] if char.isascii() and char != "\x7f" else f"\\U{ord(char):08x}" for char in text) + '"'


def entry(seed: int, count: int, command: str) -> tuple[str, dict[str, str], list[str]]:
    """The keys env, secrets and command for a file, the variables that the process must get, and its arguments after ``command``."""
    chance = random.Random(seed)
    plain = {name: written(chance) for name in [*NAMES, *(f"V{number}" for number in range(count))]}
    plain.update({f"U{number}": (text, text) for number, text in enumerate(UNQUOTED)}, EMPTY=("", ""))
    # A secret or a word that is null is refused.
    others = [pair for pair in (written(chance) for _number in range(count)) if pair[1] not in ("null", "~")]
    secret = {f"S{number}": pair for number, pair in enumerate(others)}
    lines = ["env:", *(f"  {name}: {form}" for name, (_text, form) in plain.items())]
    lines += ["secrets:", *(f"  {name}: {form}" for name, (_text, form) in secret.items())]
    lines += ["command:", *(f"  - {word}" for word in command.split()), *(f"  - {form}" for _text, form in others)]
    return "".join(f"    {line}\n" for line in lines), {name: text for name, (text, _form) in {**plain, **secret}.items()}, [text for text, _form in others]
