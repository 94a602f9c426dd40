# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects that the role awx creates, as arguments for the modules of awx.awx. Pure: settings go in, lists come out.

Private to this collection.
"""

from __future__ import annotations

import posixpath
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.people import people_objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.settings import KUBERNETES, Values, completed, problems

Object = dict[str, t.Any]

# What AWX shows in place of a stored secret.
HIDDEN = "$encrypted$"
# The identifier in ansible.cfg, with which playbooks/secrets.yml encrypts.
VAULT_ID = "platform"
JOB_EVENTS = ("started", "success", "error")
KUBERNETES_TYPE = "OpenShift or Kubernetes API Bearer Token"


def question(variable: str, given: Values) -> Object:
    kind = "multiplechoice" if "choices" in given else "integer" if "min" in given else "text"
    # AWX accepts empty text for a required question, unless it has a minimum length.
    least = given.get("min", int(given.get("required", False)))
    limits = {"choices": given["choices"]} if "choices" in given else {"min": least, "max": given.get("max", 1024)}
    texts = {"variable": variable, "question_name": given["title"], "question_description": given["help"]}
    return {**texts, "type": kind, "required": given.get("required", False), "default": given.get("default", ""), **limits}


def survey(template: Values, questions: Values) -> list[Object]:
    return [question(name, {**questions[name], **template.get("changes", {}).get(name, {})}) for name in template.get("survey", ())]


def rrule(schedule: Values, zone: str) -> str:
    """The start is a fixed day, so that the rule is the same in every run."""
    hour, minute = map(int, schedule["at"].split(":"))
    rules = {"day": "FREQ=DAILY;INTERVAL=1", "month": "FREQ=MONTHLY;INTERVAL=1;BYMONTHDAY=1"}
    rule = rules.get(schedule["every"], f"FREQ=WEEKLY;INTERVAL=1;BYDAY={schedule['every'][:2].upper()}")
    return f"DTSTART;TZID={zone}:20260101T{hour:02}{minute:02}00 RRULE:{rule}"


def configuration(given: Values) -> Object:
    """With every key for which AWX would fill in a default, so that it can be compared with what AWX has stored."""
    login = {"username": given["username"] or "", "password": given["password"] or ""}
    if given["type"] == "slack":
        return {"token": given["password"], "channels": given["to"]}
    if given["type"] == "webhook":
        return {"url": given["url"], "http_method": "POST", "headers": {}, "disable_ssl_verification": False, **login}
    encryption = {"use_tls": given["security"] == "starttls", "use_ssl": given["security"] == "tls"}
    return {"host": given["host"], "port": given["port"], "sender": given["sender"], "recipients": given["to"], "timeout": 30, **encryption, **login}


def notification_differs(wanted: Values, stored: t.Iterable[Values]) -> bool:
    """A hidden secret counts as the same."""
    for each in stored:
        if (each["name"], each["notification_type"]) == (wanted["name"], wanted["notification_type"]):
            has = each["notification_configuration"]
            return any(has.get(key) not in (value, HIDDEN) for key, value in wanted["notification_configuration"].items())
    return True


def credential(name: str, kind: str, **inputs: t.Any) -> Object:
    return {"name": name, "credential_type": kind, "inputs": {key: value for key, value in inputs.items() if value}}


def uses(logins: t.Sequence[Values]) -> Object:
    return {"credential": logins[0]["name"]} if logins else {}


def source_path(environment: Values) -> str:
    return str(environment["inventory"] or f"inventories/{environment['name']}/hosts.yml")


class Objects:
    """The objects for settings that have no problems. awx.awx finds most objects by name alone, so each name begins with `awx_name`."""

    def __init__(self, settings: Values, templates: Values, questions: Values, stored: t.Sequence[Values]) -> None:
        self.settings, self.templates, self.questions, self.stored = settings, templates, questions, stored
        self.name: str = settings["awx_name"]
        self.environments: list[Values] = settings["awx_environments"]

    def job(self, environment: str, template: str) -> str:
        return f"{self.name} {environment}: {template}"

    def notified(self, *events: str) -> Object:
        given = self.settings["awx_notifications"]
        return {f"notification_templates_{event}": [f"{self.name} {each['name']}" for each in given if event in each["events"]] for event in events}

    def registry_login(self) -> list[Object]:
        told = self.settings
        inputs = {"host": told["awx_image"].partition("/")[0], "username": told["awx_registry_username"], "password": told["awx_registry_password"]}
        return [credential(f"{self.name} registry", "Container Registry", **inputs, verify_ssl=True)] if inputs["username"] else []

    def git_login(self) -> list[Object]:
        told = self.settings
        inputs = {"username": told["awx_project_username"], "password": told["awx_project_password"], "ssh_key_data": told["awx_project_ssh_key"]}
        return [credential(f"{self.name} Git", "Source Control", **inputs)] if any(inputs.values()) else []

    def ssh_user(self, environment: Values) -> str:
        """Without one AWX passes `-u root`, which overrides ansible.cfg."""
        return str(environment["ssh_user"] or self.settings["remote_user"] or "")

    def job_logins(self, environment: Values) -> list[Object]:
        name = f"{self.name} {environment['name']}"
        key = {"ssh_key_data": environment["ssh_key"], "ssh_key_unlock": environment["ssh_passphrase"]}
        machine = credential(f"{name} SSH", "Machine", username=self.ssh_user(environment), become_password=environment["become_password"], **key)
        vault = credential(f"{name} vault", "Vault", vault_password=environment["vault_password"], vault_id=VAULT_ID)
        logins = [machine, vault] if environment["vault_password"] else [machine]
        if environment["kubernetes_url"]:
            url, token, ca = (environment[key] for key in KUBERNETES)
            inputs = {"host": url, "bearer_token": token, "ssl_ca_cert": ca, "verify_ssl": True}
            logins.append(credential(f"{name} Kubernetes", KUBERNETES_TYPE, **inputs))
        return logins

    def job_credentials(self, environment: Values, job: str) -> list[str]:
        """With those that somebody has attached in AWX, unless the settings have one of that kind."""
        named = environment["credentials"] or []
        names = [each["name"] for each in self.job_logins(environment)] + named
        kinds = {"ssh", "vault", "kubernetes_bearer_token"} if environment["kubernetes_url"] else {"ssh", "vault"}
        attached = []
        for each in self.stored:
            # A credential of a custom type has no kind.
            if each["type"] == "credential" and each["name"] in named and each["kind"]:
                kinds.add(each["kind"])
            elif each["type"] == "job_template" and each["name"] == job:
                attached = each["summary_fields"]["credentials"]
        return names + [str(each["id"]) for each in attached if each["kind"] not in kinds and each["name"] not in names]

    def job_labels(self, key: str, job: str) -> list[str]:
        """Return a template's label, and those that somebody has added in AWX."""
        ours, added = {each["label"] for each in self.templates.values()}, []
        for each in self.stored:
            if each["type"] == "job_template" and each["name"] == job:
                added = [label["name"] for label in each["summary_fields"].get("labels", {}).get("results", ())]
        return [self.templates[key]["label"], *(name for name in added if name not in ours)]

    def queries(self) -> list[Object]:
        """What has to be read from AWX before the first change."""
        organization = self.settings["awx_organization"]
        own = {"organization__name": organization, "page_size": 200}
        found = [
            {"path": "organizations", "query": {"name": organization}},
            {"path": "notification_templates", "query": {**own, "name__startswith": self.name}},
        ]
        for each in self.environments:
            found.append({"path": "job_templates", "query": {**own, "name__startswith": self.job(each["name"], "")}})
            found += [{"path": "credentials", "query": {"name": name}} for name in each["credentials"] or ()]
        return found

    def inventory_source(self, environment: Values) -> Object:
        name, path = f"{self.name} {environment['name']}", source_path(environment)
        return {"name": f"{name} hosts", "inventory": name, "source_project": self.name, "source_path": path, "execution_environment": self.name}

    def job_template(self, environment: Values, key: str) -> Object:
        template, name = self.templates[key], self.job(environment["name"], key)
        spec = survey(template, self.questions)
        return {
            "name": name,
            "description": template["description"],
            "project": self.name,
            "playbook": posixpath.normpath(f"{self.settings['awx_playbook_directory']}/{template.get('playbook', key)}.yml"),
            "inventory": f"{self.name} {environment['name']}",
            "execution_environment": self.name,
            "credentials": self.job_credentials(environment, name),
            "labels": self.job_labels(key, name),
            # A job's own inventory is a generated script, without disabled hosts.
            "extra_vars": {"platform_inventory_source": source_path(environment)},
            "survey_enabled": bool(spec),
            # AWX refuses a survey without questions.
            "survey_spec": {"name": key, "description": template["description"], "spec": spec} if spec else {},
            "ask_job_type_on_launch": template.get("check", False),
            "ask_variables_on_launch": self.settings["awx_ask_variables"],
            **self.notified(*JOB_EVENTS),
        }

    def schedules(self) -> list[Object]:
        everywhere, zone = [each["name"] for each in self.environments], self.settings["awx_time_zone"]
        jobs = [(self.job(name, each["template"]), each) for each in self.settings["awx_schedules"] for name in each["environments"] or everywhere]
        found = []
        for job, each in jobs:
            found.append({"name": job, "unified_job_template": job, "rrule": rrule(each, zone), "enabled": each["enabled"]})
            if each["template"] == "scan_images":
                found[-1]["extra_data"] = {"scan_only_with_gate": "true"} if each["only_with_gate"] else {}
        return found

    def workflows(self) -> list[Object]:
        description = "Deploy to {}, wait for approval, deploy the same commit to {}, and roll back what a failure leaves there."
        stages = self.settings["awx_workflow"]
        return [{"name": f"{self.name}: deploy", "description": description.format(*stages), **self.notified(*JOB_EVENTS, "approvals")}] if stages else []

    def nodes(self) -> list[Object]:
        if not self.settings["awx_workflow"]:
            return []
        staging, production = self.settings["awx_workflow"]
        approval = {"name": f"{self.name}: deploy to {production}?", "timeout": self.settings["awx_approval_timeout"]}
        nodes: dict[str, Object] = {
            "sync": {"unified_job_template": self.name, "success_nodes": ["staging"]},
            "staging": {"unified_job_template": self.job(staging, "site"), "success_nodes": ["approval"]},
            "approval": {"approval_node": approval, "success_nodes": ["production"]},
            "production": {"unified_job_template": self.job(production, "site"), "failure_nodes": ["rollback"]},
            # Most failed rollouts have changed nothing or rolled themselves back. A plain rollback would then leave a good release.
            "rollback": {"unified_job_template": self.job(production, "rollback"), "extra_data": {"rollback_failed_only": "true"}},
        }
        common = {"workflow_job_template": self.workflows()[0]["name"], "success_nodes": [], "failure_nodes": []}
        return [{"identifier": identifier, **common, **node} for identifier, node in nodes.items()]

    def by_kind(self) -> dict[str, list[Object]]:
        told, registry, git = self.settings, self.registry_login(), self.git_login()
        schedules, nodes = self.schedules(), self.nodes()
        needed = {each.get("unified_job_template") for each in (*schedules, *nodes)}
        jobs = [
            (each, key)
            for each in self.environments
            for key in self.templates
            if each["templates"] is None or key in each["templates"] or self.job(each["name"], key) in needed
        ]
        lowest = {self.job(each["name"], key): self.templates[key].get("for", "admin") for each, key in jobs}
        image = {"name": self.name, "image": told["awx_image"], "pull": told["awx_image_pull"]}
        project = {"name": self.name, "scm_url": told["awx_project_url"], "scm_branch": told["awx_project_branch"], "default_environment": self.name}
        return {
            "queries": self.queries(),
            "without_user": [{"name": each["name"]} for each in self.environments if not self.ssh_user(each)],
            "credentials": [*registry, *git, *(login for each in self.environments for login in self.job_logins(each))],
            "notifications": [
                {"name": f"{self.name} {each['name']}", "notification_type": each["type"], "notification_configuration": configuration(each)}
                for each in told["awx_notifications"]
            ],
            "execution_environments": [{**image, **uses(registry)}],
            "projects": [{**project, **uses(git)}],
            "inventories": [{"name": f"{self.name} {each['name']}"} for each in self.environments],
            "inventory_sources": [self.inventory_source(each) for each in self.environments],
            "labels": sorted({self.templates[key]["label"] for _environment, key in jobs}),
            "job_templates": [self.job_template(each, key) for each, key in jobs],
            "schedules": schedules,
            "workflows": self.workflows(),
            "nodes": nodes,
            **people_objects(told, lowest, [each["name"] for each in self.workflows()]),
        }


def objects(given: Values, options: Values, templates: Values, questions: Values, stored: t.Sequence[Values]) -> Object:
    """See the filter awx_objects. `options` are those of the role's argument specs."""
    settings = {**completed(given, options), "remote_user": given.get("remote_user")}
    unattended = [name for name, template in templates.items() if not any(each["required"] for each in survey(template, questions))]
    if found := problems(settings, options, templates, unattended):
        return {"problems": found}
    return {"problems": [], "url": settings["awx_url"].rstrip("/"), **Objects(settings, templates, questions, stored).by_kind()}
