# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment by the direct driver."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from corrente.direct import drill, ending, inspection, transfer
from corrente.direct.children import Children
from corrente.direct.driver import Driver
from corrente.direct.site import Site


def deploy(children: Children, options: Values, advice: str, validated: t.Callable[[], None]) -> None:
    """``options`` are those of site.yml. ``validated`` is called once validation has passed.

    Raises Failure, and Unsuited before any change if it needs site.yml.
    """
    with Site(children, options) as site:
        driver = Driver(site, "deploy")
        with contextlib.closing(driver.probe):
            findings = inspection.inspect(site, validated)
            driver.display.findings(findings, site.project.command("doctor"))
            site.use_tunnel()
            staged = site.run.catalog.keys() - site.run.record.unchanged.tiers
            if staged - {tier for tier, _host in site.rendered}:
                transfer.push(site)
            driver.run(driver.engine.deploy())
        ending.end(driver, advice)
        drill.renew_recipes(driver)
