# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a host the successors of its certificates, and renews those that are due.

The controller signs the successors, and keeps the CA's key. A renewal that fails is a warning.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _certificate_renewal, short_description: Private, description: It may change.}"

import base64
import json
import os
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.certificate_series import Leaf, Series, stored_series
from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_renewal import Renewal, Report, claim, save_series, state_path
from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_users import RenewalError, read_json, write_json


def lacking(wanted: t.Mapping[str, t.Any]) -> dict[str, float]:
    """0 stands for a series that the host does not have."""
    stored = {series.identity: series for series in stored_series()}
    found = {}
    for identity, wish in wanted.items():
        series = stored.get(identity)
        if series is None:
            found[identity] = 0.0
        elif series.terms != wish["terms"] or series.leaves[-1].expires < wish["until"]:
            found[identity] = series.leaves[series.current].expires
    return found


def extend(given: Series) -> None:
    """The leaves that were in use stay known, as files may still have them. New successors replace those that were not used."""
    stored = next((series for series in stored_series() if series.identity == given.identity), None)
    used: list[Leaf] = stored.leaves[: stored.current + 1] if stored else given.leaves[:1]
    save_series(Series(given.identity, given.name, given.terms, used + given.leaves[1:], len(used) - 1))


def configure(module: AnsibleModule, now: float) -> dict[str, t.Any]:
    payload = json.loads(base64.b64decode(module.params["payload"]))
    settings = {"root": module.params["root"], "series": sorted(module.params["wanted"]), "public": payload["public"]}
    changed = bool(payload["series"] or payload["earlier"]) or read_json(state_path("settings.json")) != settings
    report = Report(now)
    if not module.check_mode:
        claim()
        for series in payload["series"]:
            extend(Series.of(series))
        write_json(state_path("settings.json"), settings)
        renewal = Renewal(now)
        if renewal.public and payload["earlier"]:
            renewal.public.adopt(**payload["earlier"])
        report = renewal.run(order=False, asked=True)
    # What the timer would have renewed a moment later is no change of the platform.
    return {**answer(report), "changed": changed, "lacking": lacking(module.params["wanted"])}


def order(module: AnsibleModule, now: float) -> dict[str, t.Any]:
    if module.check_mode or not os.path.exists(state_path("settings.json")):
        return answer(Report(now))
    claim()
    renewal = Renewal(now)
    before = renewal.public.issuers() if renewal.public else {}
    report = renewal.run(order=True, asked=True)
    # A name's first certificate from a server is a change, and a renewal is none.
    return {**answer(report), "changed": renewal.public is not None and renewal.public.issuers() != before}


def answer(report: Report) -> dict[str, t.Any]:
    return {"changed": False, "renewed": report.renewed, "problems": report.problems, "notes": report.notes, "lacking": {}}


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "root": {"type": "path", "default": "/srv/platform"},
            "order": {"type": "bool", "default": False},
            "wanted": {"type": "dict"},
            "payload": {"type": "str", "no_log": True},
            # The action plugin's own, resolved on the controller.
            "certificates": {"type": "list", "elements": "dict"},
            "ca": {"type": "dict"},
            "lifetimes": {"type": "dict"},
            "public": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    # nginx has to pass the directories that are made for it.
    os.umask(0o022)
    try:
        result = (order if module.params["order"] else configure)(module, time.time())
    except (RenewalError, OSError) as exc:
        module.fail_json(msg=str(exc))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
