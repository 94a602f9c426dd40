# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver of the engine, as the command uses it."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.display import Display
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.site import Site
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from corrente.direct.children import Children
from corrente.direct.roll_call import find_hosts_off
from corrente.installation import STARTED


@contextlib.contextmanager
def driver_for(children: Children, options: Values, verb: str) -> t.Iterator[Driver]:
    """``options`` stand for the extra variables of a playbook."""
    find_hosts_off(children)
    with STATUS, Site(children, options) as site:
        display = Display(children, site.run, STARTED, children.project.command(verb))
        yield Driver(site, display, {**holder.person(), "limit": "", "playbooks": [f"corrente {verb}"]})
