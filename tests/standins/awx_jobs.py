# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the job templates and the workflow of the role awx as AWX 24.6.1 does. The files named are in its awx/main/.

Unlike AWX, it runs the execution environment with Docker on this machine's network, makes the project read-only, and
has an empty fact cache instead of none. Jobs that reach no host may run without a container.
"""

from __future__ import annotations

import dataclasses
import json
import pathlib
import re
import shutil
import typing as t

from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.objects import Objects, survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.settings import completed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import options_of, read_yaml

Values = dict[str, t.Any]

DATA = read_yaml(str(REPOSITORY / "roles/awx/vars/main.yml"))
TEMPLATES: Values = DATA["__awx_templates"]
SURVEYS = {name: survey(template, DATA["__awx_questions"]) for name, template in TEMPLATES.items()}
# The version of execution-environment.yml.
RUNNER = ["ansible-runner"] if shutil.which("ansible-runner") else ["uv", "tool", "run", "--quiet", "ansible-runner==2.4.3"]
# tasks/jobs.py, build_env, which adds the ANSIBLE_* settings of ../settings/defaults.py.
ENVIRONMENT = {
    "ANSIBLE_FORCE_COLOR": "True",
    "ANSIBLE_HOST_KEY_CHECKING": "False",
    "ANSIBLE_INVENTORY_UNPARSED_FAILED": "True",
    "ANSIBLE_PARAMIKO_RECORD_HOST_KEYS": "False",
    "ANSIBLE_RETRY_FILES_ENABLED": "False",
    "AWX_HOST": "https://awx.invalid",
    "INVENTORY_ID": "1",
    "MAX_EVENT_RES": "700000",
}
COLLECTION, INSTALLED = "ansible_collections/novacorrente/platform", "/runner/requirements_collections"
NO_PASSWORD: Values = {"PLATFORM_VAULT_PASSWORD_FILE": "/nowhere"}


def accepts(question: Values, answer: t.Any) -> bool:
    """models/mixins.py, _survey_element_validation: the limits of a text are those of its length."""
    if question["type"] == "multiplechoice":
        return answer in question["choices"]
    if question["type"] == "integer":
        return type(answer) is int and question["min"] <= answer <= question["max"]
    return isinstance(answer, str) and question["min"] <= len(answer) <= question["max"]


def answered(template: str, answers: Values) -> Values:
    """models/mixins.py, _update_unified_job_kwargs: a job gets each valid default, also an empty one."""
    found = {each["variable"]: each["default"] for each in SURVEYS[template] if accepts(each, each["default"])} | answers
    asked = [each for each in SURVEYS[template] if each["variable"] in found]
    refused = [each["variable"] for each in asked if not accepts(each, found[each["variable"]])]
    # variables_needed_to_start: a default is no answer to a required question.
    refused += [each["variable"] for each in SURVEYS[template] if each["required"] and each["variable"] not in answers]
    assert not refused, f"AWX would refuse {refused}"
    return found


def unsafe(value: t.Any) -> str:
    """utils/safe_yaml.py: every text is tagged and quoted, keys too. Other values keep their types."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{unsafe(key)}: {unsafe(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(unsafe, value)) + "]"
    return "!unsafe '" + value.replace("'", "''") + "'" if isinstance(value, str) else json.dumps(value)


def extra_variables(of_template: Values, of_launch: Values) -> str:
    """tasks/jobs.py, build_extra_vars_file: only the template's own variables are trusted."""
    lines = [f"{name}: {json.dumps(value)}\n" for name, value in of_template.items()]
    lines += [f"{unsafe(name)}: {unsafe(value)}\n" for name, value in of_launch.items()]
    return "".join(lines)


def survey_arguments(template: str, **answers: t.Any) -> list[str]:
    """The answers alone, as arguments of ansible-playbook."""
    return ["-e", unsafe(answered(template, answers))]


def about_job(number: int, name: str) -> Values:
    """Some of awx_meta_vars in models/unified_jobs.py and models/jobs.py."""
    facts = {"job_id": number, "job_launch_type": "manual", "job_template_name": name, "project_scm_branch": "main"}
    facts |= {"user_id": 1, "user_name": "admin", "user_email": "", "user_first_name": "", "inventory_id": 1}
    return {f"{prefix}_{key}": value for prefix in ("awx", "tower") for key, value in facts.items()}


def inventory_script(exported: Values) -> str:
    """models/inventory.py, get_script_data. Its queries have no order, and a first import gives that of the names.

    That is often the file's, so here each list is in the reverse of the file's order.
    """
    groups = {name: group for name, group in exported.items() if name not in ("_meta", "all", "ungrouped")}
    children = {name for group in exported.values() for name in group.get("children", ())} - {"ungrouped"}
    loose = exported.get("ungrouped", {}).get("hosts", [])[::-1]
    data = {"all": {"vars": exported["all"].get("vars", {}), "hosts": loose, "children": sorted(children)[::-1]}}
    for name, group in groups.items():
        data[name] = {key: value if key == "vars" else value[::-1] for key, value in group.items()}
    hostvars = {}
    for number, host in enumerate(sorted({host for group in data.values() for host in group.get("hosts", ())}), 1):
        hostvars[host] = dict(exported["_meta"]["hostvars"].get(host, {}))
        for prefix in ("remote_host", "remote_tower"):
            hostvars[host] |= {f"{prefix}_enabled": "true", f"{prefix}_id": number}
    # tasks/jobs.py, write_inventory_file. The export's `_meta.profile` is lost.
    return f"#!/usr/bin/env python3\nprint({json.dumps({**data, '_meta': {'hostvars': hostvars}})!r})\n"


def synced(machine: Machine, source: str) -> str:
    """tasks/jobs.py, RunInventoryUpdate: an export without the vault's password. ansible-inventory sorts all keys."""
    output = machine.home / "synced.json"
    machine.succeed("ansible-inventory", "--list", "--export", "-i", source, "--output", output, **NO_PASSWORD)
    return inventory_script(json.loads(output.read_text(encoding="utf-8")))


@dataclasses.dataclass(frozen=True)
class Container:
    """``image`` is an execution environment, and ``ssh_key`` the file of the machine credential's private key."""

    image: str
    ssh_key: pathlib.Path


class Awx:
    """``machine`` has the project's repository, and ``password`` opens its values.

    Both stages of the workflow use one inventory. ``kept`` has all that AWX would keep of the jobs.
    """

    def __init__(
        self,
        machine: Machine,
        environment: str,
        password: pathlib.Path,
        user: str,
        container: Container | None = None,
    ) -> None:
        self.machine, self.password, self.container, self.jobs = machine, password, container, 0
        self.artifacts: Values = {}
        self.kept: dict[str, str] = {}
        self.source = f"inventories/{environment}/hosts.yml"
        self.clone, self.private = machine.home / "awx_project", machine.home / "awx_job"
        stages = [{"name": name, "inventory": self.source, "ssh_user": user} for name in ("staging", "prod")]
        settings = completed({"awx_environments": stages}, options_of(str(REPOSITORY / "roles/awx")))
        self.objects = Objects(settings, TEMPLATES, DATA["__awx_questions"], [])
        self.sync()

    def sync(self) -> None:
        """Get the newest commit, and import its inventory."""
        shutil.rmtree(self.clone, ignore_errors=True)
        self.machine.succeed("git", "clone", "--quiet", self.machine.project, self.clone)
        self.revision = self.machine.succeed("git", "-C", self.clone, "rev-parse", "HEAD").strip()
        if not self.container:
            self.inventory = synced(self.machine, self.source)
            return
        self.copy_project()
        mounts = [f"--volume={mount}" for mount in (f"{self.private}:/runner", *self.mounts())]
        options = ["--rm", "--user=root", "--network=none", "--workdir=/runner/project", *mounts]
        export = ["ansible-inventory", "--list", "--export", "-i", self.source, "--output", "/runner/output.json"]
        self.machine.succeed("docker", "run", *options, self.container.image, *export)
        self.inventory = inventory_script(json.loads((self.private / "output.json").read_text(encoding="utf-8")))

    def copy_project(self) -> None:
        """tasks/jobs.py, make_local_copy: a job has no history."""
        shutil.rmtree(self.private, ignore_errors=True)
        shutil.copytree(self.clone, self.private / "project", ignore=shutil.ignore_patterns(".git"), symlinks=True)

    def mounts(self) -> list[str]:
        """A project from `init` gets the collection that AWX would install for it."""
        found = [f"{self.private}/project:/runner/project:ro"]
        if not (self.clone / "galaxy.yml").exists():
            found.append(f"{(self.machine.collections / COLLECTION).resolve()}:{INSTALLED}/{COLLECTION}:ro")
        return found

    def isolate(self, environment: Values) -> list[str]:
        """Return the options of tasks/jobs.py, build_execution_environment_params, and add to ``environment``."""
        if not self.container:
            return []
        # build_env puts the paths of ansible.cfg between its own.
        paths = f"{INSTALLED}:.ansible/collections:~/.ansible/collections:/usr/share/ansible/collections"
        environment.update(ANSIBLE_COLLECTIONS_PATH=paths, ANSIBLE_SSH_CONTROL_PATH_DIR="/runner/cp")
        (self.private / "cp").mkdir(mode=0o700)
        # ansible-runner hands it to an SSH agent in the container.
        write_files(self.private, {"env/ssh_key": self.container.ssh_key.read_text(encoding="utf-8")})
        words = ["--process-isolation", "--process-isolation-executable=docker"]
        words += [f"--container-image={self.container.image}"]
        words += [f"--container-volume-mount={mount}" for mount in self.mounts()]
        return words + [f"--container-option={option}" for option in ("--user=root", "--network=host")]

    def launch(self, template: str, **answers: t.Any) -> tuple[int, str]:
        """Questions that ``answers`` leaves out keep their default. Other variables are as with awx_ask_variables."""
        self.jobs += 1
        stage, private = self.objects.environments[-1], self.private
        job, login = self.objects.job_template(stage, template), self.objects.job_logins(stage)[0]["inputs"]
        variables = answered(template, answers) | about_job(self.jobs, job["name"])
        self.copy_project()
        environment = {**ENVIRONMENT, **NO_PASSWORD, "AWX_PRIVATE_DATA_DIR": str(private)}
        environment.update(JOB_ID=str(self.jobs), PROJECT_REVISION=self.revision)
        words = [*self.isolate(environment), "--playbook", job["playbook"]]
        files = {
            "inventory/hosts": self.inventory,
            "env/extravars": extra_variables(job["extra_vars"], variables),
            "env/envvars": environment,
            # tasks/jobs.py, build_args and get_password_prompts.
            "env/cmdline": f"-u {login.get('username', 'root')} --vault-id platform@prompt",
            "env/passwords": {r"Vault password \(platform\):\s*$": self.password.read_text(encoding="utf-8").strip()},
        }
        write_files(private, files)
        (private / "inventory/hosts").chmod(0o700)
        code, shown = self.machine.run(*RUNNER, "run", private, *words, timeout=1800)
        events = [path.read_text(encoding="utf-8") for path in private.glob("artifacts/*/job_events/*.json")]
        self.kept[f"job {self.jobs}, {template}"] = "\n".join([shown, *events])
        self.artifacts = {}
        for event in map(json.loads, events):
            if event.get("event") == "playbook_on_stats":
                self.artifacts = event["event_data"].get("artifact_data", {})
        shutil.rmtree(private)
        return code, re.sub(r"\x1b\[[0-9;]*m", "", shown)

    def workflow(self, **answers: Values) -> dict[str, tuple[int, str]]:
        """The jobs that ran, by their step, as are ``answers``. The approval is given.

        models/workflow.py, get_job_kwargs: a job gets its step's extra_data, and the artifacts of those before it.
        """
        nodes = {node["identifier"]: node for node in self.objects.nodes()}
        waiting, ran = [next(iter(nodes))], {}
        inherited: Values = {}
        while waiting:
            step, code = waiting.pop(), 0
            if template := nodes[step].get("unified_job_template", "").partition(": ")[2]:
                variables = nodes[step].get("extra_data", {}) | inherited | answers.get(step, {})
                code, _shown = ran[step] = self.launch(template, **variables)
                inherited |= self.artifacts
            waiting += nodes[step]["failure_nodes" if code else "success_nodes"]
        return ran
