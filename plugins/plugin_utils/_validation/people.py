# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The people of platform_people.

Private to this collection.
"""

from __future__ import annotations

import base64
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values, texts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.people import ADMIN, login_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

NAME = re.compile(r"[a-z][a-z0-9_-]{0,23}")
KEY = re.compile(r"((?:ssh|ecdsa|sk)-[a-z0-9@.-]+) ((?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)( .*)?\n?")
# MinIO takes no more than 40.
PASSWORD = re.compile(r"[!-~]{16,40}")


def check_people(findings: Findings, hosts: Hosts) -> None:
    for host, values in hosts.items():
        for variable, shown, accepted in problems(values):
            findings.add(
                "VARIABLE_VALUE", f"{variable} is {shown}.", host, variable=variable, value=shown, accepted=accepted, fix="Correct it in the inventory."
            )


def is_public_key(text: str) -> bool:
    """The encoded part begins with the type again."""
    match = KEY.fullmatch(text)
    return bool(match and base64.b64decode(match[2])[4:].startswith(match[1].encode()))


def problems(values: Values) -> t.Iterator[tuple[str, str, str]]:
    """Variable, value and what is accepted. Wrong types are reported elsewhere."""
    people, passwords = values.get("platform_people"), values.get("platform_people_passwords")
    taken = set()
    for number, person in enumerate(people if isinstance(people, list) else ()):
        if not isinstance(person, dict):
            continue
        where, name = f"platform_people[{number}]", str(person.get("name"))
        if not NAME.fullmatch(name):
            yield f"{where}.name", show(name), "at most 24 small letters, digits, - and _, beginning with a letter"
        if login_of(name) in taken:
            yield f"{where}.name", show(name), "a name that no other person has; - and _ count as equal"
        taken.add(login_of(name))
        if name == values.get("ansible_user") and (person.get("role") != ADMIN or person.get("state") == "absent" or not person.get("keys")):
            yield f"{where}.name", show(name), "ansible_user only as an admin with keys"
        for key in texts(person.get("keys")):
            if not is_public_key(key):
                # It may be the private one.
                yield f"An entry of {where}.keys", show(key, True), "one line of a file such as id_ed25519.pub"
        password = passwords.get(name) if isinstance(passwords, dict) else None
        if password is not None and not (isinstance(password, str) and PASSWORD.fullmatch(password)):
            yield f"platform_people_passwords.{name}", show(password, True), "a text of 16 to 40 ASCII characters without spaces"
