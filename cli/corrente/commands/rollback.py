# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb rollback."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import tempfile
import typing as t

import click
from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import texts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import LOCK_FILE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from corrente import changes, images, playbooks, presets, remainder, upgraded
from corrente.cache import layout_of
from corrente.commands import releases
from corrente.confirmation import confirm
from corrente.direct import lock
from corrente.direct.children import Children
from corrente.errors import Failure, LeftToDo
from corrente.inventory import Inventory
from corrente.pods import Pods
from corrente.project import Project, pass_project
from corrente.remote import current_release
from corrente.secret_store import Store
from corrente.text import inert
from corrente.variables import for_env, looks_secret

Release = t.Mapping[str, t.Any]
Keys = tuple[str, ...]


def release_of(project: Project, app: str) -> Release:
    layout = layout_of(project)
    if layout.application(app).cluster:
        return Pods(project, layout.tier(app)).release()
    return dict(current_release(project, layout.members(app), app)[1])


def differences(before: Release, after: Release) -> dict[Keys, t.Any]:
    """The values that a rollback has brought back. None stands for a variable that it has removed."""
    found: dict[Keys, t.Any] = {(key,): after[key] for key in after if key != "env" and before[key] != after[key]}
    for name in sorted({*before["env"], *after["env"]}):
        value = after["env"].get(name)
        if value != before["env"].get(name):
            found["env", name] = value and for_env(value)
    return found


def sharing_image(inventory: Inventory, app: str) -> list[str]:
    """The other applications that have the same image of the lock file."""
    name = images.locked_name(inventory, app)
    others = [other for other in inventory.applications() if other != app]
    return [other for other in others if name and images.locked_name(inventory, other) == name]


def sharing_presets(inventory: Inventory, app: str) -> list[str]:
    """The other presets whose image changes with that of ``app``. Empty unless all that share it are presets."""
    others = sharing_image(inventory, app)
    return others if all(presets.is_preset(inventory, each) for each in (app, *others)) else []


def can_lock(inventory: Inventory, app: str, image: str) -> bool:
    """Whether the lock file can name the image without changing another application, unless all are presets.

    Presets with one image are one program, and have no entry in which each could name its own.
    """
    name, wanted = images.locked_name(inventory, app), image_of(image)
    if not name or sharing_image(inventory, app) != sharing_presets(inventory, app):
        return False
    locked = image_of(inventory.value("platform_images")[name])
    return (locked.registry, locked.name) == (wanted.registry, wanted.name)


def is_secret(store: Store, name: str, value: t.Any) -> bool:
    """A plain variable may have had a template that reads the vault."""
    if not isinstance(value, str):
        return False
    return looks_secret(name, value) or any(secret and secret in value for secret in texts(store.stored))


def write_image(store: Store, app: str, image: str) -> pathlib.Path | None:
    """Returns the file that it has changed. A preset's image can only be changed in the lock file."""
    inventory = store.inventory
    if can_lock(inventory, app, image):
        images.lock_image(inventory, images.locked_name(inventory, app), image)
        return inventory.project.directory / LOCK_FILE
    if presets.is_preset(inventory, app):
        return None
    images.set_image(inventory, store.entries, app, image)
    store.entries.unset(app, ["build"])
    store.entries.save()
    return store.entries.path


def write_value(store: Store, app: str, keys: Keys, value: t.Any) -> pathlib.Path | None:
    """Returns the file that it has changed, or None if the value has to be changed by hand."""
    if keys == ("image",):
        return write_image(store, app, value)
    if presets.is_preset(store.inventory, app):
        return None
    entries, secrets = store.entries, store.inventory.application(app, "secrets").get("secrets", {})
    if value is None:
        entries.unset(app, keys)
    elif keys[-1] in secrets or is_secret(store, keys[-1], value):
        return None
    elif any(sign in (entries.written(app, *keys) or "") for sign in ("{{", "${", "$ANSIBLE_VAULT")):
        # It may come from the vault, or differ between hosts.
        return None
    else:
        entries.set(app, keys, value)
    entries.save()
    return entries.path


def is_stated(inventory: Inventory, app: str, keys: Keys, value: t.Any) -> bool:
    found = inventory.application(app, keys[0]).get(keys[0])
    return str((found or {}).get(keys[1]) if keys[1:] else found) == str(value)


def write_back(project: Project, app: str, changed: dict[Keys, t.Any]) -> list[Keys]:
    """Writes what a rollback has brought back into the inventory. Returns the keys that still differ."""
    left = dict(changed)
    try:
        store = Store(Inventory(project))
        for keys, value in changed.items():
            if keys == ("image",) and is_stated(store.inventory, app, keys, value):
                del left[keys]
            elif file := write_value(store, app, keys, value):
                del left[keys]
                click.echo(f"Changed {app}.{'.'.join(keys)} in {os.path.relpath(file, project.root)}")
        # A value may follow from one that has been written.
        inventory = Inventory(project) if left else store.inventory
        return [keys for keys, value in left.items() if not is_stated(inventory, app, keys, value)]
    except Failure as failure:
        failure.show()
        return list(left)


def plan_of(children: Children, name: str) -> t.Mapping[str, t.Any]:
    from corrente.direct import rollback

    project = children.project
    advice = f"{name} is rolled back. Check with {project.command('plan')} that the inventory describes what runs."
    try:
        # The hosts are the same, so their sessions stay.
        children.inventory = Inventory(project)
        if not (children.needs_playbook() or children.silent()):
            return rollback.plan(children, name)
    except (Failure, AnsibleError) as error:
        raise Failure(str(error), advice, 2) from None
    return changes.plan_by_playbook(project, advice, tier=name)


def check_inventory(children: Children, name: str, unwritten: t.Mapping[str, list[Keys]]) -> None:
    """Says whether the next deployment keeps the rollback. ``unwritten`` has each tier that was rolled back."""
    project = children.project
    plans = {tier: plan for tier in unwritten if (plan := plan_of(children, tier))["changes"]}
    behind = remainder.members_behind(plans)
    plans = {tier: plan for tier, plan in plans.items() if not remainder.only_catches_up(plan)}
    histories = releases.ask_hosts(project)[0] if plans else []
    older = [tier for tier in plans if upgraded.is_of_another_version(histories, tier, holder.version())]
    for tier in older:
        if not unwritten[tier] and not upgraded.has_changes_of_the_inventory(plans[tier]):
            del plans[tier]
    if older:
        click.echo(
            f"Another version of the platform has made the release of {', '.join(older)}. The next deployment "
            "restarts it with the platform's files of this version, which need no undoing. It also applies any "
            f"setting that you have changed since that release. {project.command('plan')} shows the changes."
        )
    lacking = f"{'; '.join(behind)} lacks that release, and stays stopped until you run {project.command('deploy')}."
    if plans:
        done = f"{name} is rolled back. Left to do: the next deployment would make these changes again."
        goal = "has only the platform's files" if older else "no longer has them" if behind else "is empty"
        advice = [f"Undo them in the inventory or its secrets, until {project.command('plan')} {goal}."]
        for tier in plans:
            if presets.is_preset(children.inventory, tier):
                advice += [presets.advice(children.inventory, tier, keys) for keys in unwritten[tier]]
        advice += [f"Do that first. {lacking}"] if behind else []
        raise LeftToDo("\n  ".join([done, *remainder.changes_of(plans)]), "\n".join(dict.fromkeys(advice)))
    click.echo("Commit the inventory." if older else f"The inventory describes what {name} runs. Commit it.")
    if behind:
        click.echo(f"{name} is rolled back. Left to do: {lacking}")


def played(project: Project, playbook: str, **options: t.Any) -> Failure | None:
    """Returns the failure. A rollback also fails if it has brought the release back, and a member has not started."""
    try:
        playbooks.play(project, playbook, **options)
    except Failure as failure:
        return failure
    return None


def by_playbook(project: Project, name: str, to: str) -> tuple[list[t.Any], Failure | None]:
    """Returns an application's release before the rollback and after it, or nothing, and the playbook's failure."""
    found = []
    is_application = layout_of(project).tier(name).is_application
    # Nothing that only the inventory's edit needs may hold up a rollback. The plan shows what is left to do.
    with contextlib.suppress(Failure):
        found = [release_of(project, name)] if is_application else []
    left = played(project, "rollback", tier=name, rollback_reminder=False, rollback_to=to)
    try:
        return [*found, release_of(project, name)] if found else [], left
    except Failure as failure:
        failure.show()
        return [], left


def choice_of(project: Project, name: str, point: str) -> t.Mapping[str, t.Any]:
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "choice.json")
        options: dict[str, t.Any] = {"rollback_app": name, "rollback_point": point, "plan_file": str(file)}
        playbooks.play(project, "internal.choose_point", quiet=True, **options)
        choice = dict(json.loads(file.read_bytes()))
    if "refusal" in choice:
        raise Failure(choice["refusal"], f"{project.command(f'rollback {name}')} rolls back only the release.")
    return choice


def with_data(children: Children, name: str, point: str, yes: bool) -> dict[str, list[Keys]]:
    """Returns the applications that share the data, each with the keys that the inventory still lacks."""
    project, platform = children.project, children.inventory.value("platform_name")
    layout_of(project).application(name)
    choice, before = choice_of(project, name, point), {}
    for app in choice["releases"]:
        with contextlib.suppress(Failure):
            before[app] = release_of(project, app)
    left = None
    if choice["done"]:
        click.echo(inert(choice["text"]))
    else:
        if not yes:
            confirm(choice["text"], platform)
        options = {"rollback_app": name, "rollback_point": choice["point"]["name"], "restore_confirm": platform}
        left = played(project, "rollback_with_data", rollback_reminder=False, **options)
    after = {}
    for app in choice["releases"]:
        try:
            after[app] = release_of(project, app)
            before.setdefault(app, after[app])
        except Failure as failure:
            if not left:
                failure.show()
    unwritten: dict[str, list[Keys]] = {app: [] for app in choice["releases"]}
    decided: set[str] = set()
    # Of presets that share an image, the first one whose release has changed decides it.
    for app in sorted(after, key=lambda each: (before[each] == after[each], each != name)):
        changed = differences(before[app], after[app])
        # After a failed migration or a killed rollback, the old release ran before this command too.
        if not (changed or left) and app not in decided and plan_of(children, app)["changes"]:
            changed = {("image",): after[app]["image"]}
        if app in decided:
            changed.pop(("image",), None)
        elif ("image",) in changed:
            decided.update(sharing_presets(children.inventory, app))
        unwritten[app] = write_back(project, app, changed) if changed else []
    if left:
        raise left
    return unwritten


def without_data(children: Children, name: str, to: str) -> dict[str, list[Keys]]:
    children.start_early(name)
    from corrente.direct import rollback

    children.find_hosts_off()
    if children.needs_playbook() or children.silent():
        settings, left = by_playbook(children.project, name, to)
    else:
        settings, left = rollback.roll_back(children, name, to)
    project, changed = children.project, differences(*settings) if settings else {}
    unwritten = write_back(project, name, changed) if changed else []
    if ("image",) in changed and ("image",) not in unwritten:
        for other in sharing_presets(Inventory(project), name):
            now = project.command(f"rollback {other}")
            click.echo(f"{other} shares that image, and gets it with the next deployment, or now by {now}.")
    if left:
        raise left
    return {name: unwritten}


@click.command()
@click.argument("name", metavar="APP")
@click.option("--to", metavar="RELEASE", help="A release that `corrente releases` lists as kept, or its image's tag.")
@click.option("--with-data", "data", is_flag=True, help="Also return the data to the point before the last migration.")
@click.option("--point", metavar="NAME", help="With --with-data: the recovery point of another rollout or rollback.")
@click.option("-y", "--yes", is_flag=True, help="With --with-data: do not ask.")
@click.option("--wait", is_flag=True, help="Wait until another rollout has ended.")
@pass_project
def rollback_command(project: Project, name: str, to: str | None, point: str | None, **flags: bool) -> None:
    """Return an application or a tier to its last known good release.

    An application's image, variables, replicas and limits are written to the inventory. If anything else still
    differs, such as a secret, it is listed and the exit status is 3.

    Data are rolled back only with --with-data. It stops all applications that share them, and sets later writes aside.

    \b
      corrente rollback shop
      corrente rollback shop --to 3f9a
      corrente rollback shop --with-data
    """
    if to == "":
        raise Failure("--to is empty.", f"Accepted is a release that {project.command('releases')} lists as kept.")
    if to and flags["data"]:
        raise Failure("--to does not go with --with-data.", "Name the first rollout to undo with --point.")
    if point is not None and not (point and flags["data"]):
        raise Failure(f"--point is {point!r}.", "Accepted is the name of a recovery point, together with --with-data.")
    if not flags["data"]:
        project.announce("Rolling back", name)
    if flags["wait"]:
        click.get_current_context().with_resource(lock.awaited(Inventory(project)))
    children = click.get_current_context().with_resource(Children(Inventory(project)))
    if flags["data"]:
        unwritten = with_data(children, name, point or "", flags["yes"])
    else:
        unwritten = without_data(children, name, to or "")
    check_inventory(children, name, unwritten)
