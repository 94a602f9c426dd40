# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb open."""

from __future__ import annotations

import socket
import subprocess
import webbrowser

import click

from corrente import processes
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.layout import layout_of
from corrente.project import Project, pass_project
from corrente.remote import Remote

# The port and the path on a monitoring host.
PAGES = {"overview": (9090, "/consoles/index.html"), "metrics": (9090, "/"), "alerts": (9093, "/")}
# The platform stores these without a page.
SEARCHES = {"logs": "logs", "traces": "trace REQUEST_ID"}
GROUP = "prometheus"


def host_of(inventory: Inventory, page: str) -> str:
    project, hosts = inventory.project, inventory.groups.get(GROUP)
    deploy = project.command("deploy")
    if not hosts:
        advice = f"Add a host to the group {GROUP}, and run {deploy}. {project.command('logs APP')} works without it."
        raise Failure("This platform has no monitoring.", advice)
    if page in SEARCHES:
        advice = f"Use {project.command('logs APP')}, or `sudo platform-watch {SEARCHES[page]}` on {hosts[0]}."
        raise Failure(f"The platform has no page for {page}.", advice)
    if page == "overview" and not inventory.view().flag(hosts[0], "platform_dashboards"):
        raise Failure("The overview page is turned off.", f"Set platform_dashboards: true, and run {deploy}.")
    return hosts[0]


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@click.command()
@click.argument("page", type=click.Choice([*PAGES, *SEARCHES]), default="overview")
@click.option("--port", type=click.IntRange(1, 65535), help="The port on this machine. Default: a free one.")
@click.option("--no-browser", is_flag=True, help="Only print the address.")
@pass_project
def open_command(project: Project, page: str, port: int | None, no_browser: bool) -> None:
    """Open a monitoring page through an SSH tunnel, until Ctrl-C.

    \b
      corrente open
      corrente open alerts --port 9093 --no-browser
    """
    inventory = project.read(secrets=False)
    host, port = host_of(inventory, page), port or free_port()
    remote, (target, path) = Remote(project, layout_of(project).hosts[host]), PAGES[page]
    forward = f"127.0.0.1:{port}:{inventory.value('platform_address', host=host)}:{target}"
    # A shared connection would keep the tunnel. `cat` ends with this process, even if that is killed.
    ssh = remote.ssh("-T", "-o", "ControlPath=none", "-o", "ExitOnForwardFailure=yes", "-L", forward)
    with processes.started(
        [*ssh, "echo; cat"], cwd=project.root, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as tunnel:
        if tunnel.stdout and tunnel.stdout.readline():
            url, user = f"https://localhost:{port}{path}", inventory.value("platform_prometheus_username")
            click.echo(f"{url}\nLog in as person_NAME, or as {user} with the secret prometheus_password.")
            click.echo("The certificate is from the platform's private CA. Ctrl-C closes the tunnel.")
            if not no_browser:
                webbrowser.open(url)
        tunnel.wait()
    raise Failure(f"The tunnel to {host} has ended.", f"Run {project.command('doctor')}.")
