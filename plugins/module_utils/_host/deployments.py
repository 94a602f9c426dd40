# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""On the lock host: the history of rollouts, and the checkout that was deployed last. Private to this collection."""

from __future__ import annotations

import json
import os
import pathlib

from .._base import files
from .._base.files import Json
from .platform_lock import person_of

KEPT = 1000


def directory_of(root: str) -> str:
    return os.path.join(root, "journal", "deployments")


class Deployments:
    def __init__(self, root: str) -> None:
        self.directory = pathlib.Path(directory_of(root))

    def write(self, name: str, value: Json) -> None:
        with files.replaced(self.directory / name, mode=0o600) as stream:
            stream.write(json.dumps(value).encode())

    def checkout(self) -> Json:
        return files.read_json(self.directory / "checkout.json", {})

    def checkout_time(self) -> float:
        file = self.directory / "checkout.json"
        return file.stat().st_mtime if file.exists() else 0.0

    def set_checkout(self, checkout: Json) -> None:
        self.write("checkout.json", checkout)

    def set_intention(self, holder: Json, intention: Json) -> None:
        self.write("intention.json", {holder["run"]: intention})

    def intention_of(self, holder: Json) -> Json:
        """What a run was about to change. Empty if it ended before its plan."""
        return dict(files.read_json(self.directory / "intention.json", {}).get(holder["run"], {}))

    def history(self) -> list[Json]:
        """The oldest first."""
        return list(files.read_json(self.directory / "history.json", {"runs": []})["runs"])

    def add(self, holder: Json, summary: Json) -> None:
        entry = {"run": holder["run"], "time": holder["since"], "person": person_of(holder), **summary}
        if "version" in holder:
            entry["version"] = holder["version"]
        self.write("history.json", {"runs": [*self.history(), entry][-KEPT:]})
