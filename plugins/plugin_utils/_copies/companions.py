# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The applications that run beside one in its copy. Pure."""

from __future__ import annotations

from .._apps import calls
from .._catalog.catalog import Catalog


def names_of(name: str, catalog: Catalog) -> list[str]:
    """The backing applications that it reaches, and those on the way to them. Each comes before its callers."""
    called = {each: entry for each, entry in catalog.items() if calls.offered_by(entry) or each == name}
    reached = {each: calls.reached_from(each, called) | {each} for each in calls.reached_from(name, called) - {name}}
    found = [each for each in reached if any(calls.is_backing(called[other]) for other in reached[each])]
    return sorted(found, key=lambda each: (len(reached[each]), each))
