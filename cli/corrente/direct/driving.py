# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a sequence of the engine over SSH. From the first call that needs Ansible, a playbook goes on with it."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import RUN_DIRECTORY, run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import inspection
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.display import Display
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.site import Site
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.place import purpose_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import for_scripts
from corrente import playbooks
from corrente.direct.children import Children
from corrente.errors import Failure, Invalid
from corrente.installation import STARTED


class DirectRun(contextlib.ExitStack):
    """``options`` stand for the extra variables of a playbook. ``verb`` is the command that the user has given."""

    driver: Driver

    def __init__(self, children: Children, verb: str, options: t.Mapping[str, t.Any]) -> None:
        super().__init__()
        self.children, self.project, self.verb, self.options = children, children.project, verb, options
        self.record = record.Record()

    @property
    def site(self) -> Site:
        return self.driver.site

    @property
    def is_handed_over(self) -> bool:
        return self.record.place.has_handed

    def drive(self, sequence: str, advice: str = "", quiet: bool = False) -> None:
        """Raises Invalid if validation finds errors, and Failure with the ``advice`` if the playbook fails."""
        try:
            self.children.find_hosts_off()
            with STATUS:
                self.start()
                self.driver.run(sequence)
        except Exception as error:
            # A wrong value can cause any error before validation has passed.
            if not (isinstance(error, Failure) or self.record.is_valid or self.record.rollout):
                variables = self.children.variables(self.children.inventory.groups["all"][0])
                refuse(inspection.validation_of(variables, self.children.inventory.loader).of_inventory())
            raise
        refuse(self.site.validated)
        if self.record.place.handed:
            self.hand_over(sequence, advice, quiet)

    def start(self) -> None:
        site = self.enter_context(Site(self.children, self.options, self.record))
        site.is_lenient = True
        display = Display(self.children, site.run, STARTED, self.project.command(self.verb))
        self.driver = Driver(site, display, {**holder.person(), "limit": "", "playbooks": [f"corrente {self.verb}"]})
        self.driver.doctor = self.project.command("doctor")

    def hand_over(self, sequence: str, advice: str, quiet: bool) -> None:
        """Lets the playbook use this run's directory, and its lock."""
        if not quiet:
            self.children.warn(f"{purpose_of(self.record.place.handed)}.")
        record.save(self.record)
        run.note("resumes", True)
        os.environ.update({RUN_DIRECTORY: run_directory(), holder.HELD_BY: str(holder.process(os.getpid()))})
        given = {**self.options, "rollout_sequence": sequence, "rollout_command": f"corrente {self.verb}"}
        try:
            playbooks.play(self.project, playbooks.RUN, quiet=quiet, advice=advice, **given)
        finally:
            del os.environ[RUN_DIRECTORY]
            self.record = record.read()
            self.start()


def refuse(validated: t.Mapping[str, t.Any]) -> None:
    if validated.get("error_count"):
        run_result.note(findings=for_scripts(validated["findings"]))
        raise Invalid(validated) from None
