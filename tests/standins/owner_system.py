# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of inventories/prod with an owner's answers, read in this process as the tasks of a run read it."""

from __future__ import annotations

import functools
import hashlib
import itertools
import pathlib
import re
import shutil
import typing as t
import unittest.mock

import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import SURROUNDINGS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, catalog_of, clusters_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import role_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import fingerprints
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.objects import Builder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.host_views import Resolver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.run import Validation

USUAL = ("ALERTS_NO_CHANNEL", "BACKUP_NO_ESCROW", "MINIO_TOO_FEW_NODES", "PROTECTION_OFF", "SECRET_PLAIN")
PRESETS = ("api", "frontend", "worker", "scheduler", "applier")
DOMAIN = "data.example.org"
NODES, CLUSTER_NETWORK = ["192.0.2.51", "192.0.2.52"], "192.0.2.48/28"
IMAGE_NAMES = "api pipeline frontend nginx haproxy keepalived minio redis mongodb neo4j"
SECRET_NAMES = """
    platform_registry_password prometheus_password platform_ca_passphrase edge_vrrp_password api_secret_key
    api_admin_password backup_encryption_password backup_server_password backup_mongodb_password backup_minio_secret_key
    backup_redis_password minio_root_password redis_admin_password redis_sentinel_password redis_replication_password
    mongodb_keyfile mongodb_admin_password neo4j_password
"""
OLD_LOGIN_NAMES = """
    minio_api_secret_key minio_pipeline_secret_key redis_api_password redis_pipeline_password mongodb_api_password
    mongodb_applier_password neo4j_api_password neo4j_applier_password
"""


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def reference(name: str, tag: str = "1") -> str:
    return f"images.example.org/{name}:{tag}@sha256:{digest(name + tag)}"


IMAGES = {name: reference(name) for name in IMAGE_NAMES.split()}
SECRETS = {name: digest(name)[:40] for name in SECRET_NAMES.split()}
# A vault from the time of the roles also has these.
OLD_LOGINS = {name: digest(name)[:40] for name in OLD_LOGIN_NAMES.split()}


def answered(hosts: str) -> str:
    """The text of a hosts.yml, with a domain and addresses in place of change-me."""
    numbers = itertools.count(11)
    hosts = hosts.replace("platform_domain: change-me", f"platform_domain: {DOMAIN}")
    return re.sub(r"(?<=: )change-me", lambda _found: f"192.0.2.{next(numbers)}", hosts)


def kubernetes_file(context: str = "prod") -> dict[str, str]:
    """The copy of inventories/kubernetes.yml with an owner's answers, by its path in an inventory."""
    text = (REPOSITORY / "inventories/kubernetes.yml").read_text().replace("context: change-me", f"context: {context}")
    text = text.replace("addresses: [change-me]", f"addresses: [{', '.join(NODES)}]")
    return {"group_vars/all/kubernetes.yml": text.replace("networks: [change-me]", f"networks: [{CLUSTER_NETWORK}]")}


def copy_with_answers(folder: pathlib.Path, name: str = "prod", hosts: str = "") -> pathlib.Path:
    """``hosts`` is another file of inventories/. The copy finds the sample tables as the original does."""
    path = folder / "inventories" / name
    shutil.copytree(REPOSITORY / "inventories" / name, path, ignore=shutil.ignore_patterns("vault.yml", ".platform"))
    (folder / "examples").symlink_to(REPOSITORY / "examples")
    given = REPOSITORY / "inventories" / (hosts or f"{name}/hosts.yml")
    (path / "hosts.yml").write_text(answered(given.read_text()))
    return path


def described(given: str, *_access: t.Any) -> image.ImageConfig:
    """In place of the registry."""
    return image.ImageConfig(given, ["/entry"], ["serve"])


class System:
    """The inventory at ``path``. Each image has an entrypoint and a command."""

    def __init__(self, path: pathlib.Path, loader: DataLoader | None = None) -> None:
        self.loader = loader or DataLoader()
        manager = InventoryManager(loader=self.loader, sources=[str(path)])
        self.groups = manager.get_groups_dict()
        self.hostvars = HostVars(manager, VariableManager(loader=self.loader, inventory=manager), self.loader)

    def on(self, host: str, role: str = "platform", **more: t.Any) -> tuple[dict[str, t.Any], Templar]:
        """The variables and the templar of a role's task."""
        path = str(REPOSITORY / "roles" / role)
        variables = {**role_variables(self.loader, str(REPOSITORY / "roles/platform"))}
        variables.update({**role_variables(self.loader, path), **self.hostvars.raw_get(host)})
        variables.update(role_variables(self.loader, path, "vars"), hostvars=self.hostvars, **more)
        return variables, Templar(loader=self.loader, variables=variables)

    def catalog(self, host: str = "") -> dict[str, t.Any]:
        return catalog_of(*self.on(host or self.groups["all"][0]))

    def presets(self) -> dict[str, list[str]]:
        """Those that are on, with their hosts."""
        found = Inventory(*self.on(self.groups["all"][0])).presets
        return {name: sorted(source.hosts or ()) for name, source in found.items()}

    def findings(self, only_checks: bool = True) -> list[t.Any]:
        """Those of validation without hosts, but for the ones that prod always has."""
        variables = {**self.hostvars.raw_get("node1"), "hostvars": self.hostvars}
        validation = Validation(variables, Templar(self.loader, variables), self.loader, only_checks)
        validation.of_inventory(online=False)
        return [finding for finding in validation.findings if finding.code not in USUAL]

    def evaluate(self, role: str, text: str, tier: str = "") -> t.Any:
        """On the first host of the tier."""
        _variables, templar = self.on(min(self.catalog()[tier or role]["hosts"]), role, tier=tier or role)
        return templar.template(trust_as_template(text), overrides={"trim_blocks": True})

    def render(self, role: str, path: str, tier: str = "") -> str:
        file = REPOSITORY / "roles" / role / f"templates/release/{path}.j2"
        return str(self.evaluate(role, file.read_text(), tier))

    @functools.cache  # noqa: B019
    def member(self, name: str, host: str = "") -> compose.Member:
        applications = Applications(*self.on(host or min(self.catalog()[name]["hosts"]), "app", tier=name))
        with unittest.mock.patch.object(image, "resolve", described):
            return applications.member(name)

    def in_cluster(self, name: str) -> dict[str, t.Any]:
        """The release of an application on Kubernetes, without the files of its proxy."""
        member, clusters = self.member(name), clusters_of(Inventory(*self.on(self.groups["all"][0])))[0]
        return Builder(member, clusters[member.host], {}, "Etc/UTC").release()

    def files(self, name: str) -> dict[str, str]:
        return compose.files_of(self.member(name))

    def container(self, name: str) -> dict[str, t.Any]:
        return dict(yaml.safe_load(self.files(name)["release/compose.yml"])["services"]["app"])

    def environment(self, name: str, host: str = "") -> dict[str, str]:
        """With the secrets, as the launcher gives it to the program."""
        plain, secret = compose.environment_of(self.member(name, host))
        return {**plain, **secret}

    def fingerprints(self) -> dict[str, str]:
        """Of the system and of each tier, as validation computes them."""
        catalog, (_variables, templar) = self.catalog(), self.on(self.groups["all"][0])
        shared = {"__platform_catalog": catalog, "hostvars": self.hostvars}
        raw = {host: {**self.hostvars.raw_get(host), **shared} for host in self.groups["all"]}
        resolver = Resolver(templar, self.loader, all_roles(catalog), {})
        views = resolver.views(catalog, raw, managed_hosts(catalog, self.groups))
        values = {view.name: resolver.all_values(view) for view in views}
        found = fingerprints.inputs(catalog, self.groups, values, str, 0)
        return {part: each for part, each in found.items() if part != SURROUNDINGS}


def deployable(folder: pathlib.Path) -> pathlib.Path:
    """With the secrets and the images that a first run makes. The secrets are in no vault."""
    path = copy_with_answers(folder)
    hosts = path / "hosts.yml"
    hosts.write_text(hosts.read_text().replace("platform_accept_risks: [", "platform_accept_risks: [SECRET_PLAIN, "))
    write_files(path, {"group_vars/all/made.yml": {**SECRETS, "platform_images": IMAGES}})
    return path


def prod(folder: pathlib.Path, files: t.Mapping[str, t.Any] | None = None, **variables: t.Any) -> System:
    """With further ``files``, and ``variables`` of all hosts."""
    path = deployable(folder)
    write_files(path, {"group_vars/all/own.yml": variables, **(files or {})})
    return System(path)
