# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the frontends of a preview, and the router that joins them with the application."""

from __future__ import annotations

import pathlib

from ..backup_base.containers import docker, wait
from ..backup_base.settings import Failure, write
from . import gateway
from .place import UID, Place
from .recipe import Recipe, with_requests
from .release import Release


def start(place: Place, recipe: Recipe) -> pathlib.Path:
    """Starts them, and returns the router's socket. Raises Failure.

    The application must run, since a frontend's nginx stops if it cannot resolve its name.
    """
    for name, frontend in gateway.frontends_of(recipe).items():
        release = Release(place, with_requests(frontend, place.seed), name)
        release.prepare()
        if problem := release.start():
            raise Failure("NO_START", f"The preview was not opened: its frontend {frontend.app} {problem}")
    socket = gateway.socket_of(place, "router")
    write(socket.with_name("nginx.conf"), recipe.router["configuration"], 0o644)
    options = [f"--name={place.inner}-router", f"--network={place.inner}", f"--user={UID}:{UID}", "--cap-drop=ALL"]
    options += ["--read-only", "--memory=64m", "--tmpfs=/tmp:size=8m,mode=1777", f"--volume={socket.parent}:/sockets"]
    words = [recipe.router["image"], "-e", "stderr", "-c", "/sockets/nginx.conf"]
    docker("run", "--detach", *options, "--entrypoint=nginx", *words)
    wait("the preview's router has started", socket.exists)
    # nginx opens it to all users, and only the proxy that asks for the login may reach it.
    socket.chmod(0o600)
    return socket
