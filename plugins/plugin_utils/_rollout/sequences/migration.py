# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phase that migrates the platform, under the lock."""

from __future__ import annotations

from ....module_utils._base.stored_format import FORMAT
from ..calls import kinds
from ..calls.requests import Calls, Together, ask
from ..engine import Engine


def migrate(engine: Engine) -> Calls[None]:
    """Marks the project, and migrates each host that has reported an older format or none. The run ends if it fails.

    A host that has not answered is migrated by the first run that it answers.
    """
    formats = {host: seen.format for host, seen in engine.run.record.observed.items()}
    project = yield from ask(kinds.MigrateProject(formats=formats))
    if project.failed:
        engine.problem(project.message)
    elif not engine.run.dry:
        yield Together([migrate_host(engine, host) for host, found in formats.items() if found < FORMAT])
    yield from engine.end_if_failed()


def migrate_host(engine: Engine, host: str) -> Calls[None]:
    answer = yield from ask(kinds.MigrateHost(root=engine.root_of(host), host=host))
    if answer.failed or answer.lost:
        engine.problem(f"{host} was not migrated to format {FORMAT}. {answer.message}\nFix that, and run this again.")
