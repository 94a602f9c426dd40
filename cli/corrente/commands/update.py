# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb update."""

from __future__ import annotations

import functools
import pathlib
import tempfile
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates.offers import Offer, table
from ansible_collections.novacorrente.platform.plugins.plugin_utils._updates.search import Search, search
from corrente import playbooks
from corrente.direct.children import Children
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.json_output import json_option
from corrente.project import Project, pass_project
from corrente.text import printable


def searched(project: Project, names: tuple[str, ...], retry: bool) -> Search | None:
    """Without a playbook. None if only that can reach the hosts, or fetch the CA."""
    inventory, work = Inventory(project), {}
    try:
        with Children(inventory) as children:
            if children.obstacle:
                return None
            for host in managed_hosts(inventory.catalog, inventory.groups):
                arguments = {"root": inventory.value("platform_root", host=host)}
                work[host] = functools.partial(children.session(host).module, "image_update", arguments)
            answers = together(work).values()
        if not inventory.has_authority() or any(answer.get("failed") for answer in answers):
            return None
        return search(inventory.view(), answers, names, retry)
    except (ImageError, Problem) as error:
        raise Failure(str(error).replace("update_only", "NAME", 1), "Nothing was changed.") from None


def try_next(project: Project, names: tuple[str, ...], retry: bool, check: bool) -> tuple[str, int]:
    """The image that the playbook has tried, and its exit status."""
    with tempfile.NamedTemporaryFile() as file:
        options: dict[str, t.Any] = {"update_only": ",".join(names), "update_retry": retry, "update_file": file.name}
        try:
            playbooks.play(project, "update", *(["--check"] if check else []), **options)
            status = 0
        except Failure as failure:
            status = failure.status
        return pathlib.Path(file.name).read_text(encoding="utf-8").strip(), status


def for_scripts(offer: Offer) -> dict[str, t.Any]:
    entry = offer.entry
    return {
        "names": list(entry.names),
        "image": entry.used,
        "policy": entry.policy,
        "update": offer.chosen or None,
        "outside_policy": list(offer.beyond.values()),
        "remarks": list(filter(None, [entry.obstacle, *offer.remarks, offer.doubt])),
        "error": offer.error or None,
    }


@click.command()
@click.argument("names", metavar="[NAME]...", nargs=-1)
@click.option("--check", is_flag=True, help="Only list the newer images.")
@click.option("--retry", is_flag=True, help="Try the newest image of NAME even if it is new, failed or rolled back.")
@json_option("images", "tried")
@pass_project
def update_command(project: Project, names: tuple[str, ...], check: bool, retry: bool) -> None:
    """Find newer images within their policies. Scan each, test it on a copy, roll it out, and write it to the project.

    NAME is an application, or an image of the platform. One that fails is skipped from then on, and people are
    notified. The exit status is then 2.

    \b
      corrente update --check
      corrente update
      corrente update shop --retry
    """
    project.announce("Looking for newer images for", None)
    if retry and len(names) != 1:
        raise click.UsageError("--retry needs one NAME.")
    statuses: dict[str, int] = {}
    while True:
        found = searched(project, names, retry and not statuses)
        run_result.note(images=list(map(for_scripts, found.found)) if found else None)
        if found:
            is_new = found.due.key(found.due.chosen) not in statuses if found.due else bool(found.unannounced)
            if check or not is_new:
                click.echo("\n".join(map(printable, table(found.found))))
                break
        tried, status = try_next(project, names, retry and not statuses, check)
        is_last, statuses[tried] = not tried or tried in statuses, status
        run_result.note(tried=[{"image": image, "ok": not ended} for image, ended in statuses.items() if image])
        if is_last:
            break
    if any(tried and not status for tried, status in statuses.items()):
        click.echo("The inventory has the new images. Commit it.")
    if any(statuses.values()) or (found and found.errors):
        raise Failure("Not all images are up to date. The causes are above.", status=2)
