# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tasks of one run know about the copies. It is kept in the run's temporary directory, and so appears in no output.

Private to this collection.
"""

from __future__ import annotations

import json
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory


def recall(name: str) -> t.Any:
    return json.loads(read_file(os.path.join(run_directory(), f"state-{name}.json")) or b"null")


def note(name: str, value: t.Any) -> None:
    with open(os.path.join(run_directory(), f"state-{name}.json"), "w", encoding="utf-8") as stream:
        json.dump(value, stream)
