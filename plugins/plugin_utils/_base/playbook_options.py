# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with the options that a playbook was given. Pure: variables go in, sentences come out.

Private to this collection.
"""

from __future__ import annotations

import datetime
import re
import typing as t

from ansible.plugins.filter.core import flatten
from ansible.plugins.lookup.inventory_hostnames import LookupModule

# What separates patterns of hosts, but for what is in brackets, as in data[0:1].
SEPARATORS = re.compile(r"[,:!&]+(?![^[]*\])")
NAMING_TIERS = ("tier", "platform_restart", "deploy_app")
CHOICES = {
    "rollout_policy": ["strict", "no_worse", "forced"],
    "maintenance_packages": ["none", "docker", "all"],
    "maintenance_reboot": ["if_needed", "true", "false"],
}
# Ansible passes over names in a pattern that it does not know.
PATTERNS = ("maintenance_hosts", "neo4j_rebuild_member", "gate_from", "gate_target", "remove_host")
# An empty option was not given, as in a survey of AWX. But one of these would be taken for a no, or for no host.
NEVER_EMPTY = ("restore_safety_copy", "rollout_probe", "rollout_keeper")
# For extra_variables.py. These options are text, whatever YAML makes of them.
TEXTS = (
    "alert_test_only", "forget_data", "leave_data", "resume_apps", "rollback_to", "move_from", "move_via",
    "rollback_app", "rollback_point", "remove_confirm", "remove_apps", "restore_app", "restore_point",
    *NAMING_TIERS, *PATTERNS, "contract_confirm", "db_import_app", "db_import_confirm", "db_import_file",
    "db_import_from", "db_import_host", "db_import_service", "gate_expect_version", "gate_forced_because", "gate_phase",
    "gate_policy", "images_update", "mongodb_finalize_confirm", "neo4j_rebuild_from", "plan_file",
    "postgresql_upgrade_confirm", "postgresql_upgrade_to", "repair_lock", "restore_confirm", "restore_only",
    "restore_tier", "restore_to", "rollout_forced_because", "rollout_keeper", "rotate_secrets", "secrets_escrow",
    "secrets_file", "secrets_identity", "status_file", "stop_confirm", "waf_exclusions_file",
    "preview_action", "preview_app", "preview_file", "preview_image", "preview_name", "test_release_app",
    "test_release_file", "test_release_from", "test_release_image", "update_file", "update_only",
)  # fmt: skip
# An empty one of these is removed, because it would hide the playbook's default.
WITH_DEFAULT = (
    "backup_paused", "ca_rotation_pause", "gate_baseline", "gate_healthy_deadline", "gate_wait",
    "mongodb_finalize_burn_in", "neo4j_rebuild_outage", "postgresql_upgrade_backup", "postgresql_upgrade_timeout",
    "repair_lock", "restore_accept_damage", "restore_end", "restore_hours", "restore_to", "rollback_failed_only",
    "rollback_reminder", "run_tables", "run_timeout", "scan_only_with_gate", "secrets_singly", "validate_online",
    "preview_action", "preview_hours", "restore_json", "restore_online", "test_release_skip",
    "deploy_overwrite", "move_timeout", "update_retry", "restore_check", "remove_data", "restore_together",
    "recovery_point_skip", "remove_apps", "preview_images",
)  # fmt: skip
ALL = frozenset({*TEXTS, *WITH_DEFAULT, *CHOICES, *NEVER_EMPTY})


def text_of(given: t.Mapping[str, t.Any], name: str) -> str:
    """A key without a value in the inventory is empty too."""
    value = given.get(name)
    return "" if value is None else str(value)


def names_in(value: t.Any) -> list[str]:
    """Of an option that is a list, or a text with commas."""
    return ",".join(map(str, flatten([value or ""]))).replace(",", " ").split()


def time_problems(text: str) -> list[str]:
    """Accepts what `platform-backup --to` does."""
    try:
        if text not in ("", "newest"):
            datetime.datetime.fromisoformat(text)
    except ValueError:
        return [f"restore_to is {text}; it has to be a time in UTC such as 2026-12-17T14:30:00Z, or newest."]
    return []


def matcher(groups: t.Mapping[str, t.Sequence[str]]) -> t.Callable[[str], bool]:
    return lambda pattern: bool(LookupModule().run([pattern], variables={"groups": groups}))


def refused(given: t.Mapping[str, t.Any], tiers: list[str], left_out: t.Sequence[str]) -> list[str]:
    """``given`` are the play's variables, with those that playbooks/internal/options.yml describes."""
    accepted = {**dict.fromkeys(NAMING_TIERS, tiers), **CHOICES}
    if given.get("options_several_tiers"):
        del accepted["tier"]
    needed, missing = given.get("options_needed", ()), left_out if given.get("options_whole") else ()
    found = problems(given, accepted, PATTERNS, NEVER_EMPTY, needed, missing, matcher(given["groups"]))
    if "options_no_tier" in given and "tier" in given:
        found.append(f"tier is {given['tier']}; {given['options_no_tier']}.")
    # Ansible ignores an unknown option, and a rollback without a tier is one of the whole platform.
    if tier := given.get("rollback_tier"):
        found.append(f"rollback_tier is no longer an option; give tier={tier}, also in tools/ci and in AWX.")
    for name, more in (("leave_data", []), ("resume_apps", ["all"])):
        if set(names_in(given.get(name))) - {*tiers, *more}:
            found.append(f"{name} is {given[name]}; it has to name some of {', '.join([*tiers, *more])}.")
    if kept := ", ".join(name for name in names_in(given.get("remove_apps")) if name in tiers):
        found.append(f"remove_apps names {kept}, which the inventory still has; delete its entry, or leave it out.")
    return found + time_problems(text_of(given, "restore_to"))


def problems(
    given: t.Mapping[str, t.Any],
    accepted: t.Mapping[str, t.Sequence[str]],
    hosts: t.Iterable[str],
    clear: t.Iterable[str],
    needed: t.Collection[str],
    left_out: t.Sequence[str],
    matches: t.Callable[[str], bool],
) -> list[str]:
    """Each as a sentence with the option's name, its value and what is accepted.

    ``matches`` tells whether the inventory has a host for a pattern.
    """
    found = []
    for name, values in accepted.items():
        value = text_of(given, name)
        # A tier on the command line is that of every play, also where it is empty.
        must = name in needed or (name == "tier" and name in given)
        # YAML's true and false come in several spellings.
        known = value in values or (name == "maintenance_reboot" and value.lower() in values)
        if (value or must) and not known:
            found.append(f"{name} is {value or 'empty'}; it has to be one of {', '.join(values)}.")
    for name in hosts:
        value = ",".join(map(str, flatten([given.get(name, "")])))
        if name in needed and not value:
            found.append(f"{name} is empty; it has to name a host.")
        unknown = [part for part in SEPARATORS.sub(" ", value).split() if not matches(part)]
        found += [f"{name} is {value}; the inventory has no host or group {part}." for part in unknown]
    if given.get("rollout_policy") == "forced" and not text_of(given, "rollout_forced_because").strip():
        found.append("rollout_policy is forced, and rollout_forced_because is empty; it has to say why, for the journal.")
    found += [f"{name} is empty; leave it out, or give it a value." for name in clear if name in given and not text_of(given, name)]
    if left_out:
        found.append(f"--limit leaves out {', '.join(left_out)}; this playbook needs all hosts.")
    return found
