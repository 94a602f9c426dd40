# SPDX-License-Identifier: GPL-3.0-or-later
"""One finding in place of all the secrets and images that the first run of site.yml creates."""

from __future__ import annotations

import os
import typing as t

from ansible import context

from .._catalog.sources import ROLES
from .findings import Findings
from .images import waits_for_images
from .wording import quantity


def is_asked_for() -> bool:
    """Tells whether validation is the whole run, as with `corrente doctor`."""
    given = context.CLIARGS.get("args", ())
    own = os.path.realpath(os.path.join(ROLES, "..", "playbooks", "validate.yml"))
    return "novacorrente.platform.validate" in given or set(map(os.path.realpath, given)) == {own}


def only_checks(variables: t.Mapping[str, object]) -> bool:
    """Tells whether no secret and no image is needed after this validation, or they are created first."""
    return is_asked_for() or bool(variables.get("__validate_before_secrets"))


def before_first_run(findings: Findings, stated: t.Container[str], may_pass: bool) -> Findings:
    """Merges the findings of an inventory with platform_make_missing and without images.

    A secret among the ``stated`` variables is empty, and site.yml does not replace it.
    The finding is a warning only if the run ``may_pass``, as one that needs neither secrets nor images.
    """
    kept, secrets = Findings(), set()
    lacks_images = bool({"IMAGE_MISSING", "APP_NOT_BUILT"}.intersection(findings.codes()))
    for finding in findings.sorted():
        if finding.code == "SECRET_MISSING" and finding.variable not in stated:
            secrets.add(finding.variable)
        elif not (lacks_images and waits_for_images(finding)):
            kept.add_dict(finding.as_dict())
    lacking = [quantity(len(secrets), "secret")] if secrets else []
    if lacks_images:
        lacking.append("its images")
    if lacking:
        code = "SECRET_MISSING" if secrets else "IMAGE_MISSING"
        kept.add(
            "FIRST_RUN_PENDING" if may_pass else code,
            f"The inventory still lacks {' and '.join(lacking)}, which the first deployment creates.",
            variable="platform_make_missing",
            fix="Run site.yml. If the platform is deployed already, get its vault and images.lock.yml from Git.",
        )
    return kept
