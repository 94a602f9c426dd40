# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications on the platform under test: `platform_apps` in an inventory file that is given beside the platform's own."""

from __future__ import annotations

import json
import pathlib
import typing as t

from harness import rollouts, support

Apps = dict[str, dict[str, t.Any]]
WANTED = support.REPO / ".lab" / "e2e-apps-wanted.json"
# A release that does not start is not worth the lab's usual wait.
IMPATIENT = ("-e", rollouts.extra(rollout_start_deadline=40, rollout_gate_deadline=40))


def record() -> pathlib.Path:
    """The file with the applications of this platform's last successful run. It is missing if none is deployed."""
    return support.REPO / ".lab" / f"{support.INVENTORY.name}-apps.json"


def current() -> Apps:
    return dict(json.loads(record().read_text())["all"]["vars"]["platform_apps"])


def changed(name: str, **keys: t.Any) -> Apps:
    """The deployed applications, with other keys for one. None leaves a key out."""
    apps = current()
    return {**apps, name: {key: value for key, value in {**apps[name], **keys}.items() if value is not None}}


def attempt(log: str, apps: Apps, *args: str, tier: str = "") -> support.Run:
    """site.yml with these applications, or the rollout of one."""
    WANTED.write_text(json.dumps({"all": {"vars": {"platform_apps": apps}}}, indent=2))
    which = ("-e", f"tier={tier}") if tier else ()
    run = support.playbook(f"apps-{log}", "-i", str(WANTED), *which, *args, playbook="playbooks/tier.yml" if tier else "site.yml", timeout=rollouts.ALL_TIERS)
    if run.code == 0:
        record().write_text(WANTED.read_text())
    return run


def deploy(log: str, apps: Apps, *args: str, tier: str = "") -> support.Run:
    run = attempt(log, apps, *args, tier=tier)
    assert run.code == 0, f"tests/output/apps-{log}.log: {run.text[-4000:]}"
    return run


def refused(log: str, apps: Apps, tier: str = "") -> support.Run:
    """A run that has to fail, and to leave all members with the releases that they had."""
    before = rollouts.releases()
    run = attempt(log, apps, *IMPATIENT, tier=tier)
    assert run.code != 0, f"tests/output/apps-{log}.log: the run has succeeded"
    assert rollouts.releases() == before, f"tests/output/apps-{log}.log: {run.text[-4000:]}"
    rollouts.assert_nothing_left_open()
    return run


def remove(log: str = "removed") -> None:
    """Take all applications out of the inventory. Their data stays."""
    deploy(log, {})
    record().unlink()


def purge(names: t.Iterable[str]) -> None:
    """Delete the data that removed applications have left."""
    support.on_all_hosts("rm -rf " + " ".join(f"/srv/platform/{name}" for name in names))
    WANTED.unlink(missing_ok=True)
