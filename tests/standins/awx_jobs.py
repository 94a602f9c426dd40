# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the job templates and the workflow of the role awx as AWX 24.6.1 does. The files named are in its awx/main/.

Unlike AWX, it starts ansible-runner without a container and an SSH agent, and with an empty fact cache instead of none.
"""

from __future__ import annotations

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
    "PROJECT_REVISION": "a" * 40,
}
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
    """models/inventory.py, get_script_data. management/commands/inventory_import.py stores all in the order of names."""
    groups = {name: group for name, group in exported.items() if name not in ("_meta", "all", "ungrouped")}
    children = {name for group in exported.values() for name in group.get("children", ())} - {"ungrouped"}
    loose = sorted(exported.get("ungrouped", {}).get("hosts", ()))
    data = {"all": {"vars": exported["all"].get("vars", {}), "hosts": loose, "children": sorted(children)}}
    for name, group in groups.items():
        data[name] = {key: value if key == "vars" else sorted(value) for key, value in group.items()}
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


class Awx:
    """``machine`` has the project, and ``password`` opens its values. Both stages of the workflow use one inventory."""

    def __init__(self, machine: Machine, environment: str, password: pathlib.Path, ssh_user: str) -> None:
        self.machine, self.password, self.jobs = machine, password, 0
        self.artifacts: Values = {}
        source = f"inventories/{environment}/hosts.yml"
        stages = [{"name": name, "inventory": source, "ssh_user": ssh_user} for name in ("staging", "prod")]
        settings = completed({"awx_environments": stages}, options_of(str(REPOSITORY / "roles/awx")))
        self.objects = Objects(settings, TEMPLATES, DATA["__awx_questions"], [])
        self.inventory = synced(machine, source)

    def launch(self, template: str, **answers: t.Any) -> tuple[int, str]:
        """Questions that ``answers`` leaves out keep their default. Other variables are as with awx_ask_variables."""
        self.jobs += 1
        stage = self.objects.environments[-1]
        job, login = self.objects.job_template(stage, template), self.objects.job_logins(stage)[0]["inputs"]
        variables = answered(template, answers) | about_job(self.jobs, job["name"])
        private = self.machine.home / "awx_job"
        shutil.rmtree(private, ignore_errors=True)
        shutil.copytree(self.machine.project, private / "project", ignore=shutil.ignore_patterns(".platform"))
        files = {
            "inventory/hosts": self.inventory,
            "env/extravars": extra_variables(job["extra_vars"], variables),
            "env/envvars": ENVIRONMENT | NO_PASSWORD | {"AWX_PRIVATE_DATA_DIR": str(private), "JOB_ID": str(self.jobs)},
            # tasks/jobs.py, build_args and get_password_prompts.
            "env/cmdline": f"-u {login.get('username', 'root')} --vault-id platform@prompt",
            "env/passwords": {r"Vault password \(platform\):\s*$": self.password.read_text(encoding="utf-8").strip()},
        }
        write_files(private, files)
        (private / "inventory/hosts").chmod(0o700)
        words = ["--playbook", job["playbook"], "--inventory", private / "inventory/hosts"]
        code, shown = self.machine.run(*RUNNER, "run", private, *words, timeout=1800)
        self.artifacts = {}
        for path in private.glob("artifacts/*/job_events/*.json"):
            event = json.loads(path.read_text(encoding="utf-8"))
            if event["event"] == "playbook_on_stats":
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
