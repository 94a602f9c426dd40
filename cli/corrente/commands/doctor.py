# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb doctor."""

from __future__ import annotations

import concurrent.futures
import shutil
import subprocess
import typing as t

import click
from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import requirements, run_result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.git import git
from corrente import health, installation, losses, playbooks, site_checks
from corrente.cache import layout_of
from corrente.checks import FAULT, OK, WARNING, Check
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.json_output import json_option
from corrente.layout import Layout
from corrente.project import Project, chosen, common_options, find_root
from corrente.remote import SSH_FAILED, Remote
from corrente.text import inert, printable

COLOURS = {OK: "green", WARNING: "yellow", FAULT: "red"}
# By a part of ssh's message, since its exit status is the same for all.
SSH_FIXES = {
    "Permission denied": "Load your key with `ssh-add`, and name your login with -u or CORRENTE_USER.",
    "Host key verification": "If the host was installed again, remove its line from the inventory's .known_hosts. "
    "If it was your only one, `corrente recover` brings its data back.",
    "Could not resolve": "Correct ansible_host in hosts.yml.",
    "Too many authentication": "Name your key in ANSIBLE_PRIVATE_KEY_FILE.",
    "": "Check that the host runs, its address in hosts.yml, and that your provider's firewall admits SSH.",
}


def program(name: str, purpose: str, level: str = FAULT) -> Check:
    if shutil.which(name):
        return Check(OK, f"{name} is installed")
    return Check(level, f"{name} is missing, which {purpose}", "Install it with your package manager.")


def controller() -> t.Iterator[Check]:
    yield program("ssh", "reaches the hosts")
    yield program("git", "gives a build its tag", WARNING)
    needs = requirements.needs_of(map(str, (installation.collection() / "roles").iterdir()))
    if missing := requirements.commands({**needs, "programs": []}):
        yield Check(FAULT, "Python packages or collections are missing", " && ".join(missing))
    try:
        subprocess.run(["docker", "version"], capture_output=True, check=True, timeout=20)
        yield Check(OK, "Docker answers")
    except (OSError, subprocess.SubprocessError):
        yield Check(OK, "Docker does not answer here, so images are built on a host")


def login(remote: Remote) -> Check:
    name = remote.host.name
    done = remote.call([*remote.ssh("-T", "-o", "ControlPath=none"), "sudo", "-n", "true"])
    errors = done.stderr.decode(errors="replace").strip()
    if done.returncode == SSH_FAILED:
        fix = next(fix for sign, fix in SSH_FIXES.items() if sign in errors)
        return Check(FAULT, f"SSH to {name}: {''.join(errors.splitlines()[-1:])}", fix)
    if done.returncode:
        return Check(WARNING, f"SSH to {name} works, without sudo", "To change anything you need the role admin.")
    return Check(OK, f"SSH and sudo on {name}")


def pushed(project: Project) -> Check:
    """A recovery begins with a clone."""
    folder = str(project.directory)
    is_local = git(folder, "status", "--porcelain", ".") or git(
        folder, "rev-list", "-1", "HEAD", "--not", "--remotes", "--", "."
    )
    if is_local or not git(folder, "ls-files", "."):
        return Check(WARNING, "Only this machine has the inventory as it is", "Commit it, and push it to a Git server.")
    return Check(OK, "The inventory is pushed")


def healthy(project: Project, layout: Layout) -> Check:
    """Gives the verdict of `status`. An inventory that only waits for its deployment is no fault."""
    tiers = [tier for tier in layout.tiers.values() if not tier.cluster or shutil.which("kubectl")]
    members, verdict = health.check(project, layout, health.with_containers(tiers))
    if verdict.ok:
        return Check(OK, "The members, disks, certificates and backups are healthy")
    if not verdict.is_undeployed:
        return Check(FAULT, verdict.summary, "\n".join(map(printable, verdict.problems)))
    if not any(member.containers for member in members):
        return Check(OK, "The platform is not deployed yet")
    what = ", ".join(verdict.unhealthy) or "changes of the inventory or of the version"
    return Check(WARNING, f"Not deployed yet: {what}", f"Run {project.command('deploy')}.")


def platform(project: Project) -> t.Iterator[Check]:
    layout = layout_of(project)
    if any(tier.cluster for tier in layout.tiers.values()):
        yield program("kubectl", "reads logs and runs commands on Kubernetes", WARNING)
    yield pushed(project)
    without_secrets = Inventory(project, secrets=False)
    yield from site_checks.checks(without_secrets)
    yield from losses.checks(without_secrets)
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        logins = list(pool.map(login, [Remote(project, host) for host in layout.hosts.values()]))
    yield from logins
    if all(check.level != FAULT for check in logins):
        yield healthy(project, layout)
    if all(check.level == OK for check in logins):
        inventory = Inventory(project)
        inventory.value("platform_ca_passphrase")
        yield Check(OK, "The secrets can be read")
        playbooks.play(project, "validate", __validate_before_images=not inventory.value("platform_images"))
        yield Check(OK, "The inventory and the hosts pass validation")


def checks() -> t.Iterator[Check]:
    yield from controller()
    if not find_root():
        yield Check(WARNING, "This directory is in no project", "Run `corrente init`.")
    elif shutil.which("ssh"):
        try:
            yield from platform(chosen())
        except (Failure, AnsibleError) as error:
            cause, _end, fix = error.message.partition("\n")
            yield Check(FAULT, cause, fix)


@click.command()
@json_option("checks", "findings")
@common_options
def doctor_command() -> None:
    """Check this machine, DNS, SSH, the inventory and the hosts, and say how to fix each fault. It changes nothing.

    It fails if `corrente status` does, unless the inventory only waits for its deployment. It also says what the
    loss of each host would stop.

    \b
      corrente doctor
    """
    faults, made = 0, []
    for check in checks():
        made.append(check._asdict())
        run_result.note(checks=made)
        click.echo(click.style(f"{check.level:8}", fg=COLOURS[check.level]) + inert(check.text))
        for line in check.fix.splitlines():
            click.echo(f"{'':8}{line}")
        faults += check.level == FAULT
    if faults:
        raise Failure(f"Faults found: {faults}.", "Fix them, and run this again.")
