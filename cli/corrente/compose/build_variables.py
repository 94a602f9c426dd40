# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a build the variables that end up in the code for browsers. Pure."""

from __future__ import annotations

import re

from corrente.compose import builds, local_addresses
from corrente.compose.model import Service, Stack, Target
from corrente.yaml_tree import Template

# Next.js, Vite, Create React App and others write these into the code while they build it.
FOR_THE_BUILD = re.compile(r"(NEXT_PUBLIC|VITE|REACT_APP|VUE_APP|GATSBY|EXPO_PUBLIC|NG_APP|NUXT_ENV)_\w+")
BUILDS_SCRIPTS = re.compile(r"\b(node|nodejs|npm|npx|yarn|pnpm|bun|deno|vite)\b")


def add_argument(name: str, value: str, service: Service, stack: Stack, declared: set[str]) -> None:
    if name in service.rewritten:
        service.note(f"The build needs {name}, and cannot use the platform's values. Add it to build.args.")
        return
    if stack.is_secret(name, value):
        service.note(f"The build needs {name}, which looks secret. If every visitor may read it, add it to build.args.")
        return
    written = service.entry["env"][name]
    service.entry["build"].setdefault("args", {})[name] = written if isinstance(written, Template) else value
    service.remark(f"The build needs {name}, so it is in build.args too.")
    if name not in declared:
        service.note(f"Add `ARG {name}` to the Dockerfile, before the step that builds. Otherwise browsers lack it.")


def arguments(service: Service, stack: Stack, _target: Target) -> None:
    """After the step for `environment`."""
    build, defaults = service.entry.get("build"), builds.declared_variables(service.dockerfile)
    declared = {name for word, name, _value in defaults if word == "ARG"}
    given = dict(build.get("args", {})) if build else {}
    for name, value in given.items():
        label = f"The build argument {name}"
        service.entry["build"]["args"][name] = local_addresses.public_value(name, value, service, stack, label)
    for name, value in service.environment.items():
        is_declared_public = name.startswith("PUBLIC_") and name in declared
        if name in given or not (FOR_THE_BUILD.fullmatch(name) or is_declared_public):
            continue
        # An env file that services share gives these to the backend too.
        if build and (name in declared or not service.dockerfile or BUILDS_SCRIPTS.search(service.dockerfile)):
            add_argument(name, value, service, stack, declared)
        elif not build and local_addresses.names_machine(name, value):
            service.note(f"{name} is usually read by the build. If the image has the old value, build it again.")
    for word, name, value in defaults:
        # The build reads its own ENV, whatever the container gets later.
        is_fixed = word == "ENV" and FOR_THE_BUILD.fullmatch(name)
        if not is_fixed and (name in given or name in service.environment):
            continue
        if local_addresses.names_machine(name, value):
            service.note(f"`{word} {name}` in the Dockerfile still names this machine.")
