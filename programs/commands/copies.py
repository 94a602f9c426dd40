# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-copy: `sweep` removes expired copies. `request` answers the module app_copy, in JSON on standard streams."""

from __future__ import annotations

import argparse
import json
import sys

from ..backup_base.settings import Failure, Json, Settings
from ..copies import drill_recipes


def answer(settings: Settings, request: Json) -> Json:
    if request["do"] == "drill":
        drill_recipes.remember(settings, request["applications"])
        return {}
    # The clients of the stores take a third of a second to import.
    from ..copies import beside, place, previews, recipe, results

    found: Json = {}
    # A copy that cannot be removed must not hold up a rollback or site.yml.
    if request["do"] != "recall" and not request.get("dry"):
        place.sweep(settings)
    match request["do"]:
        case "test":
            old = recipe.read(request["old"]) if request["old"] else None
            rest = {key: request[key] for key in ("limits", "current", "staged", "dry", "pages") if key in request}
            return results.test(settings, results.Question(recipe.read(request["recipe"]), old, **rest))
        case "recall":
            return results.recall(settings, request["app"], request["current"], request.get("images", []))
        case "beside":
            beside.start(settings, recipe.read(request["recipe"]))
            return {"restored": True}
        case "up":
            own = recipe.read(request["recipe"])
            notes = previews.up(settings, own, request["name"], request["hours"], request["limit"])
            found = {"changed": True, "notes": notes}
        case "down":
            found = {"changed": previews.down(settings, request["name"])}
    return {**found, "previews": previews.listed(settings)}


def main() -> None:
    parser = argparse.ArgumentParser(prog="platform-copy", description=__doc__)
    parser.add_argument("command", choices=["sweep", "request"])
    command, settings = parser.parse_args().command, Settings.load()
    if command == "sweep":
        from ..copies import place

        place.sweep(settings)
    else:
        print(json.dumps(answer(settings, json.load(sys.stdin))))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(str(failure))
