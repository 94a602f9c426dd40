# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells from what the hosts have whether a missing secret is new, or lost. Pure."""

from __future__ import annotations

import dataclasses
import re
import shlex
import typing as t

from .._catalog.catalog import Catalog
from .._validation.needs import all_roles, all_secrets, required_variables
from .._validation.wording import listing

# The role host writes it on every host.
FACT_FILE = "/etc/ansible/facts.d/platform.fact"
UNIT_FOLDERS = ("/etc/systemd/system", "/lib/systemd/system")
RESTORE = (
    "Restore it from version control, from the controller that deployed, or from the escrow:\n"
    "  ansible-playbook playbooks/secrets.yml -i {inventory} -e secrets_escrow=FILE -e secrets_identity=AGE_KEY"
)


@dataclasses.dataclass(frozen=True)
class HostState:
    """``tiers`` have left files on the host. With an ``error`` the host could not be asked."""

    is_deployed: bool = False
    tiers: t.Sequence[str] = ()
    error: str = ""
    is_root_login: bool = False


def required_secrets(catalog: Catalog) -> set[str]:
    roles = all_roles(catalog)
    return all_secrets(roles) & required_variables(catalog, roles)


def any_exists(patterns: t.Iterable[str], word: str) -> str:
    return f'for path in {" ".join(patterns)}; do if [ -e "$path" ]; then echo found:{word}; break; fi; done'


def survey_command(root: str, units: t.Mapping[str, t.Sequence[str]]) -> str:
    """Only reads, and needs no Python. ``units`` has each tier, with the patterns of its systemd units."""
    base = shlex.quote(root)
    lines = [
        f"if [ -e {base} ]; then ls {base} > /dev/null || exit; fi",
        any_exists([f"{base}/journal", f"{base}/.state", f"{base}/*/releases", FACT_FILE], "deployment"),
    ]
    for tier, names in units.items():
        paths = [f"{base}/{shlex.quote(tier)}"]
        for name in names:
            pattern = "*".join(shlex.quote(part) for part in name.split("*"))
            paths += [f"{folder}/{pattern}" for folder in UNIT_FOLDERS]
        lines.append(any_exists(paths, shlex.quote(f"tier:{tier}")))
    return "\n".join([*lines, "echo found:end"])


def state_in(stdout: str, stderr: str) -> HostState:
    """From the output of survey_command. A login may print other lines."""
    words = re.findall(r"found:(\S+)", stdout)
    if "end" not in words:
        return HostState(error=(stderr + stdout).strip() or "no answer")
    if "deployment" not in words:
        return HostState()
    return HostState(True, [word.removeprefix("tier:") for word in words if word.startswith("tier:")])


def refusal(
    missing: t.Collection[str],
    catalog: Catalog,
    hosts: t.Mapping[str, HostState],
    inventory: str,
    has_vault: bool,
) -> str:
    """Why the ``missing`` secrets must not get new values. Empty if they may."""
    deployed = [host for host, state in hosts.items() if state.is_deployed]
    vault = f"{inventory}/group_vars/all/vault.yml"
    if deployed and not has_vault:
        cause = f"{vault} is missing, and the platform is already deployed on {listing(deployed)}."
        return f"{cause} New secrets would not open its data and backups. {RESTORE.format(inventory=inventory)}"
    if deployed:
        tiers = {tier for state in hosts.values() for tier in state.tiers}
        in_use = required_secrets({name: entry for name, entry in catalog.items() if name in tiers})
        if lost := sorted(in_use.intersection(missing)):
            return (
                f"{vault} lacks {listing(lost)}, which the deployment on {listing(deployed)} depends on. "
                "Restore each value from version control or from the escrow (see playbooks/secrets.yml). "
                "If a secret was never set, add it with `corrente secrets set NAME` or `ansible-vault edit`."
            )
    if silent := [f"{host}: {state.error}" for host, state in hosts.items() if state.error]:
        cause = "Secrets are created only if every host answers, because one may depend on earlier values."
        return "\n".join([f"{cause} Check ansible_host, the SSH user and key, known_hosts and sudo.", *silent])
    return ""
