# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb open."""

from __future__ import annotations

import typing as t
import webbrowser

import click

from corrente.cache import layout_of
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.port_forward import forward, free_port
from corrente.project import Project, pass_project
from corrente.remote import Remote

# Behind the proxy of the entry page.
PATHS = {
    "overview": "/consoles/index.html",
    "metrics": "/graph",
    "alerts": "/alertmanager/",
    "logs": "/logs/",
    "traces": "/zipkin/",
    "grafana": "/grafana/dashboards",
}
# These also answer without the proxy.
PORTS = {"metrics": 9090, "alerts": 9093}
# The tier and the switch that a page needs.
STORES = {"logs": ("logsearch", "platform_central_logs"), "traces": ("tracestore", "platform_traces")}
GROUP = "prometheus"


class Place(t.NamedTuple):
    host: str
    port: int
    path: str


def hosts_of(inventory: Inventory, page: str) -> list[str]:
    project, hosts = inventory.project, inventory.groups.get(GROUP)
    deploy = project.command("deploy")
    if not hosts:
        advice = f"Add a host to the group {GROUP}, and run {deploy}. {project.command('logs APP')} works without it."
        raise Failure("This platform has no monitoring.", advice)
    if page not in STORES:
        return list(hosts)
    tier, switch = STORES[page]
    if tier in inventory.catalog:
        # Only the first host gets spans.
        return list(inventory.catalog[tier]["hosts"][: 1 if page == "traces" else None])
    if page == "traces" and inventory.value("platform_traces_endpoint", host=hosts[0]):
        raise Failure("Traces go to your own system.", "Open the one that platform_traces_endpoint names.")
    guide = "docs/guides/monitoring.md#central-logs-and-traces"
    advice = f"It needs {switch}: true and the images that {guide} names. Then run {deploy}."
    raise Failure(f"This platform has no page for {page}.", advice)


def place_of(inventory: Inventory, page: str, host: str = "") -> Place:
    host, deploy = host or hosts_of(inventory, page)[0], inventory.project.command("deploy")
    if page == "grafana" and not inventory.value("prometheus_grafana_image", host=host):
        raise Failure("This platform does not run Grafana.", f"Set prometheus_grafana_image, and run {deploy}.")
    if inventory.view().flag(host, "platform_dashboards"):
        return Place(host, int(inventory.value("prometheus_portal_port", host=host, role=GROUP)), PATHS[page])
    if page == "overview" and inventory.view().flag(host, "platform_small_monitoring"):
        return Place(host, PORTS["metrics"], PATHS[page])
    if page not in PORTS:
        raise Failure("The entry page is turned off.", f"Set platform_dashboards: true, and run {deploy}.")
    return Place(host, PORTS[page], "/")


def show(inventory: Inventory, place: Place, port: int | None, no_browser: bool) -> bool:
    """Lasts as long as the tunnel. Returns whether that was open."""
    project, (host, target, path) = inventory.project, place
    remote, port = Remote(project, layout_of(project).hosts[host]), port or free_port()

    def opened() -> None:
        url, user = f"https://localhost:{port}{path}", inventory.value("platform_prometheus_username")
        click.echo(f"{url}\nLog in as person_NAME, or as {user} with the secret prometheus_password.")
        click.echo("The certificate is from the platform's private CA. Ctrl-C closes the tunnel.")
        if not no_browser:
            webbrowser.open(url)

    return forward(remote, port, f"{inventory.value('platform_address', host=host)}:{target}", opened)


@click.command()
@click.argument("page", type=click.Choice(list(PATHS)), default="overview")
@click.option("--port", type=click.IntRange(1, 65535), help="The port on this machine. Default: a free one.")
@click.option("--no-browser", is_flag=True, help="Only print the address.")
@pass_project
def open_command(project: Project, page: str, port: int | None, no_browser: bool) -> None:
    """Open a monitoring page through an SSH tunnel, until Ctrl-C.

    \b
      corrente open
      corrente open logs
      corrente open alerts --port 9093 --no-browser
    """
    inventory = Inventory(project, secrets=False)
    hosts = hosts_of(inventory, page)
    for host in hosts:
        if show(inventory, place_of(inventory, page, host), port, no_browser) or host == hosts[-1]:
            raise Failure(f"The tunnel to {host} has ended.", f"Run {project.command('doctor')}.")
        click.echo(f"Trying the next host. There is no tunnel to {host}.", err=True)
