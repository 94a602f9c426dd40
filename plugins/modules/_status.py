#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the release, the containers and the certificate of each member on a host. Gates check the clusters."""

from __future__ import annotations

DOCUMENTATION = "{module: _status, short_description: Private, description: It may change.}"

import dataclasses
import datetime
import glob
import itertools
import json
import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker, port_check
from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import stored
from ansible_collections.novacorrente.platform.plugins.module_utils._host import backup_health, conditions, serving
from ansible_collections.novacorrente.platform.plugins.module_utils._host.applications import former
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import LABEL_TIER
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.plugins.module_utils._release.status import Service, days_left, faults, services_by_tier


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "tiers": {"type": "list", "elements": "str", "required": True},
            "root": {"type": "path", "default": "/srv/platform"},
            "backups": {"type": "path", "default": "/srv/platform/backup"},
            "backup_tiers": {"type": "list", "elements": "str"},
            "backup_place": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    containers = inspect(module)
    for container in containers:
        container["State"]["Health"] = {"Status": port_check.health_of(container)}
    services = services_by_tier(containers)
    tiers = {}
    for tier in module.params["tiers"]:
        releases = Releases(module.params["root"], tier)
        if tier in services or os.path.isdir(releases.folder):
            tiers[tier] = member(module, releases, services.get(tier, []))
    for fault in serving.faults(module.params["root"], containers).values():
        if fault.app in tiers:
            tiers[fault.app]["faults"].append(fault.text)
    for app, cause in stored.fenced(module.params["root"]).items():
        if app in tiers:
            tiers[app]["faults"] = [f"it {cause}, so it is stopped. {stored.ADVICE}"]
    report = conditions.report(module.params["root"], module.params["backup_place"], module.params["backup_tiers"])
    problems = [each["text"] for each in report["conditions"] if each["kind"] in backup_health.FAULTS]
    found = {"tiers": tiers, "backups": backups(module.params["backups"]), "backup_problems": problems}
    module.exit_json(changed=False, **found, former=former(), report=report)


def backups(directory: str) -> dict[str, str]:
    """What the last backup of each system wrote beside its set (jobs.py of the role backup)."""
    found = {}
    for path in glob.glob(f"{directory}/sets/*.json"):
        tier, _separator, other = os.path.basename(path)[: -len(".json")].partition(".")
        state = {} if other else json.loads(read_file(path) or b"{}")
        for name, moment in {tier: state.get("recovery_point"), **state.get("applications", {})}.items():
            if moment:
                found[name] = iso(moment)
    return found


def inspect(module: AnsibleModule) -> list[dict[str, t.Any]]:
    """All containers of the platform, those that do not run too."""
    if not module.get_bin_path("docker"):
        return []
    try:
        return docker.inspect_labelled(LABEL_TIER)
    except docker.EngineError as exc:
        module.fail_json(msg=f"The Docker engine does not answer: {exc}")


def member(module: AnsibleModule, releases: Releases, services: list[Service]) -> dict[str, t.Any]:
    here = releases.here()
    return {
        "release": here.release,
        "previous": releases.link("previous"),
        "faults": faults(services, here.release, here.slot),
        "has_data": bool(glob.glob(f"{glob.escape(releases.base)}/data/*")),
        "certificate_days": min(certificates(module, [f"{releases.base}/live", f"{releases.base}/current/"]), default=None),
        "services": [dataclasses.asdict(service) for service in services],
    }


def certificates(module: AnsibleModule, roots: t.Sequence[str]) -> list[int]:
    """Days left of each certificate that the member shows; authorities are left out. Servers that read theirs at their start only have it in the release."""
    openssl = module.get_bin_path("openssl")
    found = []
    for folder, _folders, names in itertools.chain.from_iterable(map(os.walk, roots)):
        for name in names:
            if not openssl or not name.endswith((".crt", ".pem")) or name.startswith("ca."):
                continue
            _code, out, _err = module.run_command([openssl, "x509", "-noout", "-enddate", "-in", os.path.join(folder, name)])
            days = days_left(out, datetime.datetime.now(datetime.timezone.utc))
            if days is not None:
                found.append(days)
    return found


if __name__ == "__main__":
    main()
