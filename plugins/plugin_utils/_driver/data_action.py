# SPDX-License-Identifier: GPL-3.0-or-later
"""What the actions of a restore and of a rollback with data share."""

from __future__ import annotations

import contextlib
import functools
import typing as t

from .._backup.inventory import Stores
from .._base import hosts_off
from .._rollout.run import record
from .._rollout.sequences.data_work import DataWork
from .action import Result, RolloutAction
from .playbook import PhaseDriver, driver_in


class DataAction(RolloutAction):
    """Its flows go to Driver.drive. Driver.run would release the lock at Ctrl-C, while the restore goes on."""

    @functools.cached_property
    def stores(self) -> Stores:
        return Stores(self.inputs.raw, self.inputs.templar)

    @property
    def backup_host(self) -> str:
        return "".join(hosts_off.acting(self.inputs.groups.get("backup", ())))

    @contextlib.contextmanager
    def driver(self) -> t.Iterator[PhaseDriver]:
        with driver_in(self, record.read()) as driver:
            yield driver
            record.save(driver.site.run.record)
            for warning in dict.fromkeys(driver.engine.warnings):
                driver.display.warn(warning)

    def conduct(self, work_of: t.Callable[[PhaseDriver], DataWork]) -> Result:
        """Returns the variable `rollout`, with the run's result. The flow has ended unless it has handed over turns."""
        with self.driver() as driver:
            driver.drive(work_of(driver).sequence())
        kept = driver.site.run.record
        return {**kept.rollout, "result": kept.result, "changed": kept.checked is not None}
