# SPDX-License-Identifier: GPL-3.0-or-later
"""Says whether the command accepts a version of Python. The package's build loads this file with any Python 3."""

from __future__ import annotations

# Each new Python has needed a new ansible-core. Raise NEWEST when tools/check-matrix has passed with it.
OLDEST, NEWEST = (3, 11), (3, 15)
SOURCE = "git+https://github.com/novacorrente/platform"


def refusal(version: tuple[int, int]) -> str:
    """Returns why this version is refused, with the commands that install for another. Empty if it is accepted."""
    if OLDEST <= version <= NEWEST:
        return ""
    given, oldest, newest = (f"{major}.{minor}" for major, minor in (version, OLDEST, NEWEST))
    return (
        f"This is Python {given}. corrente accepts {oldest} to {newest}. Install it with one of:\n"
        f"  uv tool install --force --python {newest} {SOURCE}\n"
        f"  pipx uninstall corrente; pipx install --python {newest} --fetch-missing-python {SOURCE}"
    )
