# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which services are the team's own application. Only those become public unasked. Pure."""

from __future__ import annotations

import collections
import os

from corrente.compose import builds, network, recipes, routes
from corrente.compose.model import Service, Stack


def maker_of(image: str) -> str:
    """The owner in an image's name. An official image has none, and stands for itself."""
    owner, _slash, name = image.partition("@")[0].removeprefix("docker.io/").removeprefix("library/").rpartition("/")
    return owner or name.partition(":")[0]


def runs_own_code(service: Service) -> bool:
    """A build that only adds settings to another's program does not."""
    if service.source_mounts or "build" not in service.entry:
        return bool(service.source_mounts)
    if not service.copied or "/" not in service.base or builds.arguments(service, "CMD", "ENTRYPOINT"):
        return True
    return "command" in service.entry or any(os.path.splitext(name)[1] in builds.CODE for name in service.copied.files)


def main_of(candidates: list[Service], stack: Stack) -> list[Service]:
    """In a file of finished images: the one at the port 80, or else the first of the maker who has the most."""
    counts = collections.Counter(maker_of(service.image) for service in stack.apps)
    published = [each for each in candidates if any(port.public for port in each.published)]
    published, first = published or [each for each in candidates if each.published], stack.published_at(80)
    return sorted(published, key=lambda service: (service is not first, -counts[maker_of(service.image)]))[:1]


def choose_own(stack: Stack) -> None:
    candidates = [each for each in stack.apps if not recipes.recipe_of(each) and not network.is_tool(each)]
    in_front = [
        each for each in candidates if each.sites or (builds.PROXIES.fullmatch(each.product) and each.published)
    ]
    own = [each for each in candidates if runs_own_code(each) or each in in_front] or main_of(candidates, stack)
    makers = {maker_of(service.image) for service in own if service.image}
    settings = str([(service.environment, service.entry.get("build")) for service in own])
    ports = {int(address["port"] or 0) for address in routes.LOCAL_URL.finditer(settings)} - {0}
    for service in candidates:
        is_called = any(port.outer in ports for port in service.published)
        service.is_own = service in own or maker_of(service.image) in makers or is_called
