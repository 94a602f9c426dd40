#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: status
short_description: Tell what the members on a host are like
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads for each tier on a host which release is current, how its containers are, and how many days its certificate has left. One
    module execution for all tiers.
  - It tells what the host itself can see. Whether a cluster is healthy is for the gates to say, such as M(novacorrente.platform.redis_gate).
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: Nothing is changed, in check mode too.
  idempotent:
    support: full
    description: Nothing is changed.
requirements:
  - Docker Engine on the host
  - openssl on the host, for the days that certificates have left
options:
  tiers:
    description: Tiers that the host should run, mostly the groups it is in.
    type: list
    elements: str
    required: true
  backups:
    description: Directory in which a backup host writes down its backups. It need not exist.
    type: path
    default: /srv/platform/backup
  backup_tiers:
    description: The stores whose backups are checked. By default all that have a schedule.
    type: list
    elements: str
  backup_place:
    description: The position of the host among the backup hosts, from 1. With 0, no backup is checked.
    type: int
    default: 0
"""

EXAMPLES = r"""
- name: Look at the members of the host
  novacorrente.platform.status:
    tiers: "{{ group_names }}"
  register: members

- name: Say which are not healthy
  ansible.builtin.debug:
    msg: "{{ members.tiers | dict2items | selectattr('value.faults') | map(attribute='key') }}"
"""

RETURN = r"""
tiers:
  description: The members of the host by tier. A tier of O(tiers) without containers and release is left out.
  returned: success
  type: dict
  contains:
    release:
      description: The current release, empty where there is none.
      type: str
      sample: 8d4f2a61c0b7
    previous:
      description: The release to roll back to, empty where there is none.
      type: str
      sample: 5b1e77a90d3c
    faults:
      description: What is wrong with the member, as sentences without a full stop.
      type: list
      elements: str
      sample: ["sentinel is restarting"]
    has_data:
      description: Whether its directory C(data), where an application has its volumes, holds anything.
      type: bool
    certificate_days:
      description: Whole days until the first of its certificates expires; none where it has no certificate or it cannot be read.
      type: int
      sample: 81
    services:
      description: Its containers, each with service, state, health, release, image, version, started, restarts, out_of_memory, slot.
      type: list
      elements: dict
backups:
  description: By tier the newest moment that can be restored from the backups on this host. For an application, that of its volumes.
  returned: success
  type: dict
  sample: {mongodb: "2026-12-17T06:00:00Z"}
report:
  description: The host's part of the verdict on the platform. Private to this collection.
  returned: success
  type: dict
former:
  description: By the name under which they are stored, the data that no application has any more.
  returned: success
  type: dict
backup_problems:
  description: What is wrong with the backups, their pruning and the last drill.
  returned: success
  type: list
  elements: str
"""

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
