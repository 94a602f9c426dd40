#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the accounts of people, and disables those of people who were removed.

Only members of the group platform-people are changed. A removed one keeps its home directory and its number. Numbers
are from 40000 to 49999, since processes in containers often have the usual ones.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _host_people, short_description: Private, description: It may change.}"

import grp
import os
import pwd
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host.people import GROUP, uids

JOURNAL = "systemd-journal"
SHELL = "/bin/bash"
NO_SHELL = "/usr/sbin/nologin"
NUMBERS = [word for setting in ("UID_MIN=40000", "UID_MAX=49999", "GID_MIN=40000", "GID_MAX=49999") for word in ("--key", setting)]
# What would start processes of an account without a login.
SCHEDULES = ("/var/spool/cron/crontabs", "/var/lib/systemd/linger")


class Account(t.NamedTuple):
    """``groups`` are those beside its primary one."""

    shell: str
    groups: frozenset[str]
    expired: bool


def accounts() -> dict[str, Account]:
    with open("/etc/shadow", encoding="utf-8") as stream:
        expiry = {fields[0]: fields[7] for fields in (line.split(":") for line in stream) if len(fields) > 7}
    groups = grp.getgrall()
    return {
        user.pw_name: Account(user.pw_shell, frozenset(group.gr_name for group in groups if user.pw_name in group.gr_mem), bool(expiry.get(user.pw_name)))
        for user in pwd.getpwall()
    }


def former_of(people: t.Container[str], seen: t.Mapping[str, Account]) -> list[str]:
    return sorted(name for name, account in seen.items() if GROUP in account.groups and name not in people)


def plan(people: t.Sequence[str], seen: t.Mapping[str, Account], groups: t.Container[str], login: str) -> list[list[str]]:
    """The commands that make the accounts as wanted. Raises ValueError."""
    former = former_of(people, seen)
    foreign = [name for name in people if (GROUP not in seen[name].groups if name in seen else name in groups)]
    if foreign:
        raise ValueError(f"platform_people names {', '.join(foreign)}, and this host has such an account or group already. Accepted is an unused name.")
    if login in former:
        raise ValueError(f"platform_people no longer has {login}, as whom Ansible is logged in. Run as another admin.")
    active = Account(SHELL, frozenset([GROUP, *([JOURNAL] if JOURNAL in groups else [])]), False)
    disabled = Account(NO_SHELL, frozenset([GROUP]), True)
    commands = [["groupadd", "--system", GROUP]] if people and GROUP not in groups else []
    # Removals first, so that no other failure delays them.
    for name, wanted in [*((name, disabled) for name in former), *((name, active) for name in people)]:
        options = ["--shell", wanted.shell, "--groups", ",".join(sorted(wanted.groups)), "--expiredate", "1970-01-02" if wanted.expired else ""]
        if name not in seen:
            commands.append(["useradd", "--create-home", "--user-group", *NUMBERS, "--password", "*", *options, name])
        elif seen[name] != wanted:
            commands.append(["usermod", *options, name])
    return commands


def endings(module: AnsibleModule, name: str) -> list[list[str]]:
    """The commands that end what a disabled account still runs."""
    commands = [["rm", "--", path] for path in (os.path.join(folder, name) for folder in SCHEDULES) if os.path.lexists(path)]
    running = module.run_command(["pgrep", "--runstates", "D,R,S,T,t", "--uid", name])[0] == 0
    return commands + ([["pkill", "--signal", "KILL", "--uid", name]] if running else [])


def main() -> None:
    module = AnsibleModule(
        argument_spec={"people": {"type": "list", "elements": "str", "required": True}, "login": {"type": "str", "default": ""}}, supports_check_mode=True
    )
    people, seen = module.params["people"], accounts()
    former = former_of(people, seen)
    try:
        commands = plan(people, seen, {group.gr_name for group in grp.getgrall()}, module.params["login"])
    except ValueError as error:
        module.fail_json(msg=str(error))
    commands += [command for name in former for command in endings(module, name)]
    for command in [] if module.check_mode else commands:
        # The processes may have ended meanwhile.
        module.run_command(command, check_rc=command[0] != "pkill")
    shown = [" ".join(command) for command in commands]
    module.exit_json(changed=bool(commands), former=former, uids=uids(), commands=shown)


if __name__ == "__main__":
    main()
