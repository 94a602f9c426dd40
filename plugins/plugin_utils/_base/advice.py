# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names playbooks as a user of `corrente` runs them. pipx does not put ansible-playbook on the path."""

from __future__ import annotations

import os
import re

from ...module_utils._base.processes import COMMAND

PLAYBOOK = re.compile(
    r"(?<![\w/`-])(?:ansible-playbook )?(?:playbooks/(\w+)|(?<=[Rr]un )site)\.yml(?![\w:]| -i )"
    r"((?: -e \w+=\S*[^\s.,;)])*)"
)


def as_command(found: re.Match[str]) -> str:
    name, options = found[1] or "site", found[2]
    return "`corrente deploy`" if name == "site" and not options else f"`corrente playbook {name}{options}`"


def for_this_user(text: str) -> str:
    """A text that names both ways stays as it is, and so does init's list of files."""
    is_advice = "`corrente" not in text and not text.startswith("These files")
    return PLAYBOOK.sub(as_command, text) if COMMAND in os.environ and is_advice else text
