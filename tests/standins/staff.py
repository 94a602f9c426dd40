# SPDX-License-Identifier: GPL-3.0-or-later
"""One person of each role, as variables of an inventory."""

from __future__ import annotations

import base64

KEY = "ssh-ed25519 " + base64.b64encode(b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + bytes(32)).decode() + " Ana Conceição\n"
PEOPLE = [{"name": name, "role": role, "keys": [KEY]} for name, role in (("ana", "admin"), ("bruno", "deployer"), ("carla-s", "viewer"))]
PASSWORDS = {person["name"]: f"password-of-{person['name']}-here" for person in PEOPLE}
VARIABLES = {"platform_people": PEOPLE, "platform_people_passwords": PASSWORDS}
