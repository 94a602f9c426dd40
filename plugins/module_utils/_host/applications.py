# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host has noted about applications. The fact platform.fact has the same ``apps`` and ``former``.

Private to this collection.
"""

from __future__ import annotations

import glob
import json
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file

STATE = "/var/lib/platform-applications"
# The data that no application has any more.
FORMER = f"{STATE}/former.json"
# Has a file for each application that waits for a restore.
HELD = f"{STATE}/held"
# Below the edge's directory. With the name of an application after it, the file turns on its maintenance page.
PAGE = "run/api/held-"


def former() -> dict[str, t.Any]:
    return dict(json.loads(read_file(FORMER) or b"{}"))


def report(root: str) -> dict[str, t.Any]:
    apps = {}
    for path in sorted(glob.glob(os.path.join(glob.escape(root), "*", "live", "app.json"))):
        apps[path.split(os.sep)[-3]] = json.loads(read_file(path) or b"{}")
    pages = glob.glob(os.path.join(glob.escape(root), "*", f"{PAGE}*"))
    held = sorted(os.listdir(HELD)) if os.path.isdir(HELD) else []
    return {"apps": apps, "former": former(), "held": held, "closed": sorted(page.split(PAGE)[-1] for page in pages)}
