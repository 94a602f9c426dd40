# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs that roll out what the inventory says: deploy, plan, restart, scale and playbook."""

from __future__ import annotations

import os
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.locking import BUILD_ON
from corrente import builds, changes, images, installation, playbooks
from corrente.cache import layout_of
from corrente.direct import lock
from corrente.edits import Entries
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.json_output import json_option
from corrente.project import Project, pass_project


@click.command()
@click.argument("app", required=False)
@click.option("--tag", metavar="TAG", help="Write this tag of the application's image into the inventory first.")
@click.option("--rebuild", is_flag=True, help="Build even if no file has changed, with new base images and no cache.")
@click.option("--build-on", metavar="PLACE", help="controller, server or a host. Default: registry_build_on.")
@click.option("--full", is_flag=True, help="Run site.yml even if only applications have changed.")
@click.option("--wait", is_flag=True, help="Wait until another rollout has ended.")
@click.option("--overwrite", is_flag=True, help="Deploy although this checkout lacks what was deployed last.")
@click.option("--skip-test", is_flag=True, help="Deploy without the release test that an application requires.")
@click.option("--skip-recovery-point", is_flag=True, help="Migrate even if no recovery point can be made.")
@click.option("--remove", metavar="APPS", help="Remove these without a question. The inventory no longer has them.")
@click.option("--leave-data", metavar="APPS", help="Let these go on without data that they have. Nothing is deleted.")
@click.option("--forget-data", metavar="NAMES", help="No longer list and back up the data of removed applications.")
@json_option("findings", "plan", "probe")
@pass_project
def deploy_command(project: Project, app: str | None, tag: str | None, rebuild: bool, **given: t.Any) -> None:
    """Build what has `build`, push it, and roll out what has changed. The first run sets up the hosts.

    With APP the other applications keep their releases. The plan says why if one cannot.

    \b
      corrente deploy
      corrente deploy shop --tag 1.4.3
    """
    project.announce("Deploying", app)
    inventory = Inventory(project)
    if app:
        inventory.application(app)
    if place := given.pop("build_on"):
        os.environ[BUILD_ON] = place
    given["test_release_skip"], full = given.pop("skip_test"), given.pop("full")
    given["recovery_point_skip"], given["remove_apps"] = given.pop("skip_recovery_point"), given.pop("remove")
    given["deploy_overwrite"] = given.pop("overwrite")
    if given.pop("wait"):
        click.get_current_context().with_resource(lock.awaited(inventory))
    options = {name: value for name, value in given.items() if value}
    if tag is None:
        advice = f"Fix it, and run {project.command('deploy')} again."
        deployment = changes.Deployment(builds.make_missing(inventory, app), advice, deploy_app=app or "", **options)
        deployment.build(rebuild)
        deployment.run(full)
        return
    names = [app] if app else inventory.applications()
    if len(names) != 1:
        raise Failure("--tag needs an application.", f"Name one of {', '.join(names)}.")
    if inventory.application(names[0], "build") or images.locked_name(inventory, names[0]):
        advice = f"Check out the commit, or change registry_sources, and run {project.command('deploy')}."
        raise Failure(f"The image of {names[0]} comes from the lock file, so --tag cannot choose it.", advice)
    entries = Entries(inventory)
    image = images.with_tag(inventory.application(names[0], "image").get("image", ""), tag)
    images.set_image(inventory, entries, names[0], image)
    changes.apply(project, entries, names[0], full=full, **options)


@click.command()
@click.argument("name", metavar="[APP]", required=False)
@json_option("plan")
@pass_project
def plan_command(project: Project, name: str | None) -> None:
    """Show which members a rollout would change, in which order, and why. It builds and changes nothing.

    \b
      corrente plan
      corrente plan shop
    """
    project.announce("Planning", name)
    if name:
        changes.operate(project, "plan", "plan", tier=layout_of(project).tier(name).name)
    else:
        changes.operate(project, "plan", "plan")


@click.command()
@click.argument("name", metavar="APP")
@pass_project
def restart_command(project: Project, name: str) -> None:
    """Restart an application or a tier, one member at a time. It starts as the inventory describes it.

    \b
      corrente restart shop
    """
    project.announce("Restarting", name)
    tier = layout_of(project).tier(name).name
    changes.operate(project, "restart", "rolling_update", tier=tier, platform_restart=name)


@click.command()
@click.argument("app")
@click.argument("count", metavar="N", type=click.IntRange(1))
@pass_project
def scale_command(project: Project, app: str, count: int) -> None:
    """Run N containers on each of the application's hosts, or N pods. It writes `replicas` into the inventory.

    \b
      corrente scale shop 3
    """
    project.announce("Scaling", app)
    inventory = Inventory(project)
    target = inventory.application(app, "kubernetes").get("kubernetes")
    if isinstance(target, dict) and target.get("autoscale"):
        advice = f"Change kubernetes.autoscale in its entry, and run {project.command('deploy')}."
        raise Failure(f"An autoscaler sets the number of pods of {app}.", advice)
    entries = Entries(inventory)
    entries.set(app, ["replicas"], count)
    changes.apply(project, entries, app)


@click.command(context_settings={"allow_interspersed_args": False})
@click.argument("name")
@click.argument("words", metavar="[OPTIONS OF ANSIBLE-PLAYBOOK]...", nargs=-1, type=click.UNPROCESSED)
@pass_project
def playbook_command(project: Project, name: str, words: tuple[str, ...]) -> None:
    """Run a playbook of the collection in the project's directory. All after NAME goes to ansible-playbook.

    \b
      corrente playbook restore_drill
      corrente -e staging playbook maintenance -e maintenance_packages=all
    """
    known = sorted(path.stem for path in (installation.collection() / "playbooks").glob("*.yml"))
    name = name.removeprefix("playbooks/").removesuffix(".yml")
    if name not in known:
        raise Failure(f"There is no playbook {name!r}.", f"Accepted is one of {', '.join(known)}.")
    if name == "awx" and not (project.root / "playbooks").is_dir():
        click.echo(f"AWX runs only playbooks of the project. {project.command('add awx')} writes them.", err=True)
    project.announce("Running", f"{name}.yml")
    playbooks.play(project, name, *words)
