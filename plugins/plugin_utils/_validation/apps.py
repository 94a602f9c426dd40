# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about platform_apps: each application as each of its hosts sees it, and its image.

Private to this collection.
"""

from __future__ import annotations

import datetime
import typing as t

from ...module_utils._base.parallel import together
from .._apps import host_names, image, ownership, records, references, services, sharing, spec
from .._apps.cautions import cautions
from .._apps.inventory import REGISTRY_VARIABLES, access_of, resolve
from .._apps.load import Inventory, clusters_of
from .._base.images import source_for
from .._base.inventory import run_directory
from .._base.problem import Problem
from .._base.values import plain
from .._catalog.catalog import Catalog
from .._copies import previews
from .._kubernetes.releases import api_of
from . import kubernetes, unsafe
from .findings import Findings
from .images_fetch import RegistryAccess, registry_presence
from .kubernetes_network import LEAVES_EDGE
from .wording import show

# The variables of a host, with the defaults that the role app has.
View = t.Callable[[str], Inventory]


def report(findings: Findings, problem: spec.AppProblem, hosts: t.Iterable[str]) -> None:
    value = None if problem.value is None else show(problem.value)
    fields = {"variable": problem.variable, "value": value, "accepted": problem.accepted, "fix": problem.fix}
    findings.add(problem.code, f"{problem.variable} {problem.problem}.", hosts, **fields)


def check_same_apps(findings: Findings, given: t.Mapping[str, t.Any]) -> bool:
    """``given`` has platform_apps of each host, unresolved. Other hosts need it for their firewall, routes and accounts."""
    first, *_others = given.values()
    differing = [host for host, value in given.items() if value is not first and plain(value or {}) != plain(first or {})]
    if differing:
        fields = {"variable": "platform_apps", "accepted": "one definition for all hosts", "fix": "Define platform_apps in group_vars/all only."}
        findings.add("APP_HOSTS", f"platform_apps differs from that of {next(iter(given))}.", differing, **fields)
    return not differing


def check_apps(
    findings: Findings, names: t.Iterable[str], catalog: Catalog, misfits: t.Iterable[spec.AppProblem], view: View, first: str, online: bool
) -> tuple[dict[str, t.Sequence[str]], ownership.Wanted]:
    """``misfits`` is what the catalog has found. An application without hosts is read as the host ``first`` sees it.

    Returns the architectures of each application's image, if a registry has told them, and the records of all.
    """

    def hosts_of(name: str) -> list[str]:
        return list(catalog[name]["hosts"]) if name in catalog else [first]

    for problem in misfits:
        report(findings, problem, hosts_of(problem.app))
    providers = services.providers_of(catalog)
    images: dict[str, dict[str, list[str]]] = {}
    apps: dict[str, spec.App] = {}
    # A secret that is reported as missing is no fault of the entries that name it.
    missing = [finding.variable for finding in findings.sorted() if finding.code == "SECRET_MISSING"]
    for name in names:
        for host in hosts_of(name):
            app, problems = read_app(name, view(host), providers)
            for problem in problems:
                if not any(f"'{secret}' is undefined" in problem.problem for secret in missing):
                    report(findings, problem, [host])
            apps.setdefault(name, app)
            if app["image"]:
                images.setdefault(app["image"], {}).setdefault(name, []).append(host)

    def separate(service: str) -> bool:
        provider = providers[service]
        return view(first).is_separate(provider["hosts"][0], provider["path"], provider["offers"])

    placed = {name: entry["hosts"] for name, entry in catalog.items()}
    shared = [*sharing.volume_problems(apps, placed), *sharing.database_problems(apps, providers, separate)]
    # A preset has no entry that could say so, and its channels have names of their own.
    own = {name: app for name, app in apps.items() if name not in view(first).presets}
    shared += sharing.common_problems(own, providers, separate)
    for problem in [*shared, *sharing.scheduler_problems(apps, placed)]:
        report(findings, problem, hosts_of(problem.app))
    for name, app in apps.items():
        # A cluster has a DNS of its own.
        if not (app["unread"] or app["kubernetes"]):
            for problem in host_names.problems(app, apps, providers):
                report(findings, problem, hosts_of(name))
    check_previews(findings, view(first), first)
    if images:
        check_app_images(findings, images, view, [host for entry in catalog.values() if entry["kind"] == "service" for host in entry["hosts"]], online)
    architectures = {}
    for reference, users in images.items():
        if config := image.resolved(reference, run_directory()):
            architectures.update(dict.fromkeys(users, config.architectures))
            for name, hosts in users.items():
                backed_up = sharing.has_backups(placed)
                found = [*sharing.image_volume_problems(apps[name], config.volumes, hosts_of(name), backed_up)]
                for problem in [*found, *(unsafe.of_image(apps[name], config) if name in own else ())]:
                    report(findings, problem, hosts)
    wanted, domain = {}, str(view(first).value("platform_domain", ""))
    for name in records.data_names_of(catalog):
        config = image.resolved(apps[name]["image"], run_directory()) if apps[name]["image"] else None
        wanted[name] = records.wanted_of(apps[name], catalog, separate, config.volumes if config else None, domain)
    return architectures, wanted


def check_data(findings: Findings, wanted: ownership.Wanted, answers: ownership.Values, allowed: list[str]) -> None:
    """``answers`` are those of the module preflight."""
    running = {host: answer["applications"]["apps"] for host, answer in answers.items() if "applications" in answer}
    for problem, host in ownership.problems(running, wanted, allowed):
        report(findings, problem, [host])
    for host, apps in running.items():
        for name in sorted(wanted.keys() & apps.keys()):
            if wanted[name].get("at_gateway") and apps[name].get("routes"):
                cause = "would be served only at a Gateway, and the edge would answer its visitors with 404"
                code, accepted = "KUBERNETES_LEAVES_EDGE", "a new entry for the Gateway"
                report(findings, spec.AppProblem(name, "", None, cause, accepted, code, fix=LEAVES_EDGE), [host])
        for name in sorted(wanted.keys() & answers[host]["applications"].get("tiers", ())):
            # A preset keeps the accounts that its role had.
            if wanted[name].get("is_preset"):
                continue
            cause = "would replace a tier that a role has deployed, which would lose its accounts while it serves"
            fix = "Remove the entry, and deploy. The preset takes over, and an entry can replace that afterwards."
            problem = spec.AppProblem(name, "", None, cause, "a name that no role uses", "APP_REPLACES_TIER", fix=fix)
            report(findings, problem, [host])


def check_previews(findings: Findings, inventory: Inventory, host: str) -> None:
    if not inventory.value("platform_preview_domain", ""):
        return
    names = [f"platform_preview_{key}" for key in ("domain", "limit", "hours", "logins")]
    try:
        settings = previews.settings_of({name: inventory.resolved(inventory.variables.get(name)) for name in names})
        if not inventory.groups.get("backup"):
            raise Problem(names[0], settings.domain, "needs backups", "previews with a host in the group backup")
    except Problem as refused:
        fix = "Correct it. docs/guides/test-a-release.md#previews has an example."
        report(findings, spec.AppProblem("", "", refused.value, refused.problem, refused.accepted, root=refused.variable, fix=fix), [host])


def read_app(name: str, inventory: Inventory, providers: services.Providers) -> tuple[spec.App, list[spec.AppProblem]]:
    """An application as one host sees it, with its errors and warnings."""
    given = inventory.application(name, spec.KEYS)
    app, problems = spec.parse(name, given)
    if "kind" in app:
        problems += references.problems(app, providers)
        problems += cautions(app, given, str(inventory.value("platform_time_zone", "Etc/UTC")), datetime.date.today())
        # A preset has no entry that could accept a finding. Its secrets are checked as those of the platform.
        problems += () if name in inventory.presets else unsafe.problems(app)
    return app, problems


def check_app_clusters(findings: Findings, inventory: Inventory, only: str) -> None:
    """A run of ``only`` one tier does not need the other clusters."""
    apps = [spec.parse(name, inventory.application(name, spec.SHAPING), spec.SHAPING)[0] for name in inventory.applications() if only in ("", name)]
    for name, cluster in clusters_of(inventory)[0].items():
        own = [app for app in apps if app["kubernetes"] and app["kubernetes"]["cluster"] == name]
        if (own or not only) and kubernetes.has_client(findings):
            kubernetes.check_cluster(findings, api_of(cluster), cluster, own)


def check_app_images(findings: Findings, images: t.Mapping[str, t.Mapping[str, list[str]]], view: View, service_hosts: list[str], online: bool) -> None:
    """``images`` has the hosts by image and application."""
    listed = [entry for host in dict.fromkeys(service_hosts) for entry in view(host).value("registry_images", [])]
    work = {}
    for reference, users in images.items():
        host = next(iter(users.values()))[0]
        access = access_of({name: view(host).value(name, "") for name in REGISTRY_VARIABLES})
        work[reference] = lambda reference=reference, access=access: image_problem(reference, access, listed, online)
    for reference, (code, problem) in together(work, 8).items():
        accepted = "an image that the controller and the hosts can pull, with a login in docker_registry_logins where its registry wants one"
        accepted = "a reference such as ghcr.io/team/shop:1.4" if code == "IMAGE_FORMAT" else accepted
        for name, hosts in images[reference].items() if code else ():
            report(findings, spec.AppProblem(name, "image", reference, problem, accepted, code), hosts)


def image_problem(reference: str, access: image.Access, listed: list[t.Any], online: bool) -> tuple[str, str]:
    """Code and text, both empty where nothing is known against the image. The run deploys the digest that is found here."""
    try:
        parsed = image.image_of(reference)
    except image.ImageError as error:
        return "IMAGE_FORMAT", f"cannot be used: {error}"
    own = parsed.registry == access.registry
    # The run itself brings it to the platform's registry.
    if not online or (own and source_for(parsed, listed)):
        return "", ""
    try:
        resolve(reference, access)
    except image.ImageError as error:
        # A new password reaches the platform's registry later in the run.
        if not (own and registry_presence(parsed, RegistryAccess(access.registry, access.logins, access.ca_file)).found is None):
            return "IMAGE_NOT_FOUND", f"cannot be had: {error}"
    return "", ""
