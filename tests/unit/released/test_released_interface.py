# SPDX-License-Identifier: GPL-3.0-or-later
"""Every name that a release has offered to users still exists.

Each *.txt beside this file lists the names of one release. To write one, run this file with a checkout of that release:

    python tests/unit/released/test_released_interface.py CHECKOUT > tests/unit/released/TAG_OR_COMMIT.txt
"""

from __future__ import annotations

import ast
import pathlib
import re
import subprocess
import sys

import pytest
import yaml
from ansible.plugins.loader import filter_loader

HERE = pathlib.Path(__file__).resolve().parent
# Other playbooks import these. They were never offered to users.
INTERNAL = {"open", "options", "prepare", "decide", "roll", "roll_tiers", "take_back", "close", "service", "ca_phase"}
# How the comment at the top of a playbook names an option: in an example, in its list, or as an alias.
OPTION = re.compile(r"-e '?(\w+)=|^# - `(\w+)`|`(\w+)` is an alias", re.MULTILINE)
KINDS = {"playbook", "option", "role", "variable", "module", "filter", "lookup", "callback", "finding"}
KINDS |= {"key", "verb", "flag"}
# The first releases had no applications, or no command.
NOT_YET = {"b96ef1f": {"key", "verb", "flag"}, "4380a3c6": {"verb", "flag"}}


def load(text):
    return yaml.load(text, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or {}


def documents(path):
    """The documentation blocks of a plugin or a fragment, by the name of their constant."""
    if path.suffix == ".yml":
        return load(path.read_text())
    tree = ast.parse(path.read_text())
    nodes = [*tree.body, *(node for owner in tree.body if isinstance(owner, ast.ClassDef) for node in owner.body)]
    texts = {getattr(node.targets[0], "id", ""): node.value for node in nodes if isinstance(node, ast.Assign)}
    return {name: load(texts[name].value) for name in ("DOCUMENTATION", "RETURN") if name in texts}


def keys(table, prefix=""):
    """The names in a table of options or return values, with aliases, choices and nested keys."""
    for key, spec in (table or {}).items():
        for name in (key, *spec.get("aliases", ())):
            yield f"{prefix}{name}"
            yield from (f"{prefix}{name}={choice!r}" for choice in spec.get("choices", ()))
            for nested in ("options", "suboptions", "contains"):
                yield from keys(spec.get(nested), f"{prefix}{name}.")


def plugin_names(root, kind, path):
    found = documents(path)
    # A file with several filters has their documentation beside it. A private plugin may change.
    if not found or "Private to the" in str(found["DOCUMENTATION"]["description"]):
        return
    fragments = found["DOCUMENTATION"].get("extends_documentation_fragment", ())
    own = [root / "plugins" / "doc_fragments" / f"{name.split('.')[2]}.py" for name in fragments if name.startswith("novacorrente.platform.")]
    yield f"{kind} {path.stem}"
    for document in (found, *map(documents, own)):
        yield from (f"{kind} {path.stem} option {name}" for name in keys(document["DOCUMENTATION"].get("options")))
    yield from (f"{kind} {path.stem} returns {name}" for name in keys(found.get("RETURN")))


def options(playbook):
    comment = playbook.read_text().partition("\n- ")[0]
    return {f"option {playbook.stem} {''.join(found)}" for found in OPTION.findall(comment)}


def interface(root):
    names = {f"playbook {path.stem}" for path in root.glob("playbooks/*.yml") if path.stem not in INTERNAL}
    for path in root.glob("roles/*/meta/argument_specs.yml"):
        names.add(f"role {path.parents[1].name}")
        # An inventory sets a variable, whichever role documents it.
        names.update(f"variable {name}" for entry in load(path.read_text())["argument_specs"].values() for name in keys(entry.get("options")))
    for kind, folder in {"module": "modules", "filter": "filter", "lookup": "lookup", "callback": "callback"}.items():
        names.update(name for path in root.glob(f"plugins/{folder}/[a-z]*.*") for name in plugin_names(root, kind, path))
    names.update(name for path in root.glob("playbooks/*.yml") if path.stem not in INTERNAL for name in options(path))
    loaded = subprocess.check_output([sys.executable, HERE / "loaded_names.py", root], text=True)
    return names | set(loaded.splitlines())


@pytest.fixture(scope="module")
def present():
    return interface(HERE.parents[2])


@pytest.mark.parametrize("release", sorted(HERE.glob("*.txt")), ids=lambda path: path.stem)
def test_every_released_name_still_exists(release, present):
    released = set(release.read_text().splitlines())
    assert {line.split()[0] for line in released} == KINDS - NOT_YET.get(release.stem, set())
    # A variable that lists no choices any more takes each of the old ones.
    unlimited = present - {name.partition("=")[0] for name in present if "=" in name}
    assert sorted(name for name in released - present if name.partition("=")[0] not in unlimited) == []


def test_every_documented_filter_can_be_loaded():
    names = [path.stem for path in HERE.parents[2].glob("plugins/filter/*.yml")]
    assert names and [name for name in names if filter_loader.get(f"novacorrente.platform.{name}") is None] == []


if __name__ == "__main__":
    print(*sorted(interface(pathlib.Path(sys.argv[1]))), sep="\n")
