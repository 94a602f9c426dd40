# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a project with its inventory, secrets, playbooks and workflows. It replaces no file."""

from __future__ import annotations

import dataclasses
import os
import shlex
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.processes import COMMAND
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import requirements
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import options_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, build, unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES, own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import (
    builders,
    existing,
    extras,
    files,
    first_login,
    images,
    images_fetch,
    machines,
    notes,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import NEW_USER, Answers, InitError, read
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files as secret_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import password_places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles, all_secrets, required_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest

ARGUMENTS = {"directory": {"type": "path", "required": True}, "answers": {"type": "dict", "required": True}, "lock_images": {"type": "bool", "default": True}}
SHORTEST_PASSWORD = 20


def new_secrets() -> dict[str, str]:
    """Those of all tiers, so that adding a tier later needs no new secret."""
    catalog = unplaced(own_sources())
    roles = all_roles(catalog)
    names = all_secrets(roles) & required_variables(catalog, roles) | {"platform_app_secret"}
    return {name: secret_files.random_secret() for name in sorted(names)}


def backup_keys(answers: Answers) -> dict[str, str]:
    if not answers.backup_url:
        return {}
    return {"backup_s3_access_key": answers.backup_access_key, "backup_s3_secret_key": answers.backup_secret_key}


def unknown_answers(variables: t.Iterable[str]) -> list[str]:
    known = options_of(os.path.join(ROLES, "init"))
    problems = []
    for name in variables:
        if name.startswith("init_") and name not in known:
            guess = closest(name, known)
            problems.append(f"{name} is no answer to init. " + (f"Did you mean {guess}?" if guess else f"Accepted are {', '.join(known)}."))
    return problems


def images_command(answers: Answers) -> str:
    """pipx does not put ansible-playbook on the path."""
    if COMMAND in os.environ:
        return f"corrente -e {answers.environment} playbook images"
    playbook = "playbooks/images.yml" if "awx" in answers.extras else "novacorrente.platform.images"
    return f"ansible-playbook {playbook} -i inventories/{answers.environment}"


def builds_on_server(answers: Answers, choices: list[str]) -> bool:
    """That waits for the inventory, which says how the host gets Docker."""
    own = {**files.sources_of(answers), **images.sources_of(files.builds_of(answers))}
    sources = images.wanted(choices, own, images.Destination("any"))
    has_builds = any(source.startswith("build:") for source in sources.values())
    return has_builds and not builders.suits(builders.own_architecture(), answers.architecture)


class ActionModule(ActionBase):
    """Writes a project on the controller, and prepares the login on its hosts."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        self._root = os.path.abspath(args["directory"])
        self._known_hosts = os.path.join(run_directory(), "known_hosts")
        try:
            answers = self._read(plain(args["answers"]), task_vars or {})
            inventory = f"inventories/{answers.environment}"
            # The hosts and the lock file follow the inventory. One that was there before may differ from these answers.
            is_new = not os.path.lexists(os.path.join(self._root, inventory, "hosts.yml"))
            catalog = build(own_sources(), files.layout_of(answers).groups)
            self._check_controller(answers, catalog)
            has_vault = answers.secret_store == "vault"
            self._place = password_places.for_init(self._root, answers.name, answers.environment, has_vault)
            # The script is first: a run that is interrupted after it finds the password again.
            secrets = [*files.password_script(self._place), *self._secrets(answers, inventory)]
            with open(self._known_hosts, "wb") as stream:
                stream.write(first_login.known_keys(answers.hosts))
            hosts = self._inspect(answers) if answers.inspect_hosts and is_new and not self._task.check_mode else []
            if not answers.user and any(host.login == "root" for host in hosts):
                answers = dataclasses.replace(answers, user=NEW_USER, from_root=True)
            answers = dataclasses.replace(answers, architecture=machines.architecture_of(answers, hosts))
            answers = dataclasses.replace(answers, with_backups=machines.gets_backups(answers, hosts))
            answers = dataclasses.replace(answers, with_monitoring=machines.gets_monitoring(hosts))
            answers = machines.fitted_to_systems(answers, hosts)
            entries = machines.variables_of(answers, hosts)
            if hosts and answers.from_root:
                first_login.admit(answers.hosts, hosts, answers.user, self._known_hosts, answers.closes_root)
        except InitError as refused:
            return {**result, "failed": True, "msg": ["Nothing was written.", *refused.args]}
        try:
            result.update(self._write(answers, inventory, entries, secrets))
        except OSError as error:
            raise AnsibleActionFail(f"{error.filename or self._root} cannot be written: {error.strerror}. Fix that, and run this again.") from None
        result.update(inventory=inventory, password_file=self._place.file if has_vault else "")
        result["notes"] = notes.notes_of(answers, is_new, bool(hosts)) + result["notes"]
        needed = [choice for entry in catalog.values() for choice in entry["images"]]
        if hosts and builds_on_server(answers, needed):
            result["notes"].append(f"This machine has no Docker for {answers.architecture}, so a host will build.")
        elif args["lock_images"] and is_new and not self._task.check_mode:
            try:
                self._lock(answers, inventory, entries, needed)
            except (ImageError, OSError) as error:
                again = f"cd {shlex.quote(self._root)} && {images_command(answers)}"
                failure = ["The project is written, but its images are not locked.", str(error), f"Fix that, then run: {again}"]
                result.update(failed=True, msg=[*result["notes"], *failure])
            else:
                result["notes"] += self._lock_optional(answers, inventory, entries, needed)
        result["locked"] = os.path.exists(os.path.join(self._root, inventory, images.LOCK_FILE))
        return result

    def _read(self, given: dict[str, t.Any], variables: t.Iterable[str]) -> Answers:
        unknown = unknown_answers(variables)
        try:
            answers = read(given, [source.name for source in own_sources() if not source.descriptor.get("example")])
        except InitError as refused:
            raise InitError(*unknown, *refused.args) from None
        if unknown:
            raise InitError(*unknown)
        return answers

    def _check_controller(self, answers: Answers, catalog: Catalog) -> None:
        needs = requirements.needs_of([*(os.path.join(ROLES, name) for name in ("platform", "app")), *(entry["path"] for entry in catalog.values())])
        if answers.secret_store == "sops":
            needs = {**needs, "collections": [*needs["collections"], "community.sops"]}
        if missing := requirements.commands(needs):
            raise InitError("The controller lacks packages. Install them, and run this again:", *missing)

    def _inspect(self, answers: Answers) -> list[machines.Facts]:
        return [first_login.inspect(login, answers.user, answers.from_root, self._known_hosts) for login in answers.hosts]

    def _write(self, answers: Answers, inventory: str, entries: list[dict[str, str | int]], secrets: list[TreeFile]) -> dict[str, t.Any]:
        packages = extras.python_packages()
        keys = TreeFile(f"{inventory}/.known_hosts", read_file(self._known_hosts) or b"", "0644")
        # hosts.yml is last: a run that is interrupted before it starts over.
        wanted = sorted([*secrets, keys, *files.files_of(answers, packages, entries)], key=lambda item: item.path == f"{inventory}/hosts.yml")
        wanted = [self._with_identity(item) if item.path == "ansible.cfg" else item for item in wanted]
        new = [item for item in wanted if not os.path.lexists(os.path.join(self._root, item.path))]
        there = {item.path: read_file(os.path.join(self._root, item.path)) or b"" for item in wanted if item not in new}
        kept = {item.path: item for item in wanted if item.path in there and there[item.path] != item.content and item is not keys}
        said, extended = [], False
        if "ansible.cfg" in kept and self._place.script != password_places.SCRIPT:
            settings = self._with_identity(TreeFile("ansible.cfg", there["ansible.cfg"], "0644"))
            if settings.content != there["ansible.cfg"]:
                said.append(f"Added {self._place.identity} to vault_identity_list in ansible.cfg.")
                there["ansible.cfg"], extended = settings.content, True
                if not self._task.check_mode:
                    write_file(os.path.realpath(os.path.join(self._root, settings.path)), settings, None)
        if "ansible.cfg" in kept and (lines := existing.missing_settings(there["ansible.cfg"], kept["ansible.cfg"].content)):
            said += ["Your ansible.cfg lacks settings that the project needs. Add them before you go on:", *(f"  {line}" for line in lines)]
        if extended:
            del kept["ansible.cfg"]
        if kept.pop(".dockerignore", None) and (content := existing.with_inventories_ignored(there[".dockerignore"])) != there[".dockerignore"]:
            said.append("Added inventories to .dockerignore, so that no image gets the vault or the CA.")
            extended = True
            if not self._task.check_mode:
                write_file(os.path.realpath(os.path.join(self._root, ".dockerignore")), TreeFile(".dockerignore", content, "0644"), None)
        for item in () if self._task.check_mode else new:
            files.create(os.path.join(self._root, item.path), item)
        return {"changed": bool(new) or extended, "written": [item.path for item in new], "kept": list(kept), "notes": said}

    def _with_identity(self, settings: TreeFile) -> TreeFile:
        return TreeFile(settings.path, existing.with_identity(settings.content, self._place.identity), settings.mode)

    def _secrets(self, answers: Answers, inventory: str) -> list[TreeFile]:
        """The password comes before the vault, so that no interruption leaves a vault that nothing opens."""
        if any(os.path.lexists(os.path.join(self._root, inventory, name)) for name in (secret_files.VAULT_FILE, secret_files.SOPS_FILE)):
            return []
        values = {**new_secrets(), **backup_keys(answers)}
        if answers.alert_chat:
            values["vault_team_chat_url"] = answers.alert_chat
        if answers.secret_store == "sops":
            return [TreeFile(f"{inventory}/{secret_files.SOPS_FILE}", secret_files.new_sops(values, answers.age_recipient), "0600")]
        path = os.path.abspath(self._place.file)
        there = read_file(path)
        password = secret_files.random_secret().encode() if there is None else there.strip()
        if len(password) < SHORTEST_PASSWORD:
            raise AnsibleActionFail(f"Nothing was written. The password in {path} has {len(password)} characters. Accepted are {SHORTEST_PASSWORD} or more.")
        vault = TreeFile(f"{inventory}/{secret_files.VAULT_FILE}", secret_files.new_vault(values, password), "0600")
        return [TreeFile(path, password + b"\n", "0600"), vault] if there is None else [vault]

    def _lock(self, answers: Answers, inventory: str, entries: list[dict[str, str | int]], choices: list[str]) -> None:
        layout = files.layout_of(answers)
        addresses = {host: str(entry.get("platform_address", entry["ansible_host"])) for host, entry in zip(layout.hosts, entries, strict=True)}
        registry = "".join(f"{ipv4(addresses[host])}:5000" for host in layout.groups.get("registry", ())[:1])
        destination = images.Destination(registry, answers.push_to, answers.architecture)
        builds = files.builds_of(answers)
        sources = images.wanted(choices, {**files.sources_of(answers), **images.sources_of(builds)}, destination)
        images_fetch.lock(os.path.join(self._root, inventory), self._root, sources, destination, Access(), builds=builds)

    def _lock_optional(self, answers: Answers, inventory: str, entries: list[dict[str, str | int]], needed: list[str]) -> list[str]:
        """Returns a note if they cannot be had. A project without Docker Hub works without them."""
        optional = files.optional_images(answers)
        if not optional:
            return []
        try:
            self._lock(answers, inventory, entries, [*needed, *optional])
        except (ImageError, OSError) as error:
            again = f"{images_command(answers)} -e images_update={','.join(optional)}"
            return [f"The optional images {', '.join(optional)} are not locked. {error}", f"To add them later, run: {again}"]
        return []
