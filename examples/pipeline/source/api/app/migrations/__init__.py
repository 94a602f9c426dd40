# SPDX-License-Identifier: GPL-3.0-or-later
"""How the data goes with the app from one release to the next, while both run: expand, migrate, contract.

`expand` only adds (an index, a field that may be missing), before the first member runs the new release. `migrate` brings old data to it, in small batches,
once all members run it. `contract` takes away what only older releases need; a person asks for it, and there is no way back to those releases.

Schemas are counted. A release writes schema SCHEMA. The data's own number says how far it was contracted, and a release works with data from MIN_SCHEMA to
SCHEMA: below, it would miss what it has no fallback for any more; above, something it needs is gone. So the release before works until the contract step,
and the next release after it may raise MIN_SCHEMA and drop fallbacks and steps.

A new schema: a module sN_topic.py with its steps, its line in STEPS, and SCHEMA. A name is never used again.
"""

from __future__ import annotations

from . import s2_titles
from .step import CONTRACT, EXPAND, MIGRATE, PHASES, Context, Step

SCHEMA = 2
MIN_SCHEMA = 1
STEPS: tuple[Step, ...] = (*s2_titles.STEPS,)

__all__ = ["CONTRACT", "EXPAND", "MIGRATE", "MIN_SCHEMA", "PHASES", "SCHEMA", "STEPS", "Context", "Step"]
