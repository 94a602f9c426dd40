# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stand-in for the API of AWX on loopback, for the objects that playbooks/awx.yml creates. It stores objects and runs no job.

AWX ignores a field that it does not know. The stand-in refuses it, so that a misspelt field fails a test.

The source is AWX 24.6.1: api/serializers.py for the fields, main/models/credential/__init__.py for the inputs and kinds
of credentials, main/notifications/ for notifications, and JobTemplateSurveySpec in api/views/__init__.py for surveys.
Users, teams and roles have what the modules of awx.awx send and read.
"""

from __future__ import annotations

import contextlib
import copy
import http.server
import json
import re
import threading
import typing as t
import urllib.parse

from plays import REPOSITORY

Object = dict[str, t.Any]

HIDDEN = "$encrypted$"
NAMED = "name description"
LAUNCH = "extra_data inventory scm_branch job_type job_tags skip_tags limit diff_mode verbosity execution_environment forks job_slice_count timeout"
ASKED = "scm_branch variables limit tags skip_tags inventory labels"
JOB_ASKED = f"{ASKED} diff_mode job_type verbosity credential execution_environment forks job_slice_count timeout instance_groups"


def asks(names: str) -> str:
    return " ".join(f"ask_{name}_on_launch" for name in names.split())


# The fields that can be written, by endpoint.
FIELDS = {
    "organizations": NAMED,
    "credential_types": NAMED,
    "credentials": f"{NAMED} organization credential_type inputs user team",
    "notification_templates": f"{NAMED} organization notification_type notification_configuration messages",
    "execution_environments": f"{NAMED} organization image credential pull",
    "projects": f"""{NAMED} local_path scm_type scm_url scm_branch scm_refspec scm_clean scm_track_submodules scm_delete_on_update credential timeout
        organization scm_update_on_launch scm_update_cache_timeout allow_override default_environment signature_validation_credential""",
    "inventories": f"{NAMED} organization kind host_filter variables prevent_instance_group_fallback",
    "inventory_sources": f"""{NAMED} source source_path source_vars scm_branch credential enabled_var enabled_value host_filter overwrite overwrite_vars
        timeout verbosity limit execution_environment inventory update_on_launch update_cache_timeout source_project""",
    "job_templates": f"""{NAMED} job_type inventory project playbook scm_branch forks limit verbosity extra_vars job_tags force_handlers skip_tags
        start_at_task timeout use_fact_cache execution_environment host_config_key {asks(JOB_ASKED)} survey_enabled become_enabled diff_mode
        allow_simultaneous job_slice_count webhook_service webhook_credential prevent_instance_group_fallback""",
    "schedules": f"{NAMED} {LAUNCH} unified_job_template enabled rrule",
    "workflow_job_templates": f"""{NAMED} extra_vars organization survey_enabled allow_simultaneous inventory limit scm_branch {asks(ASKED)}
        webhook_service webhook_credential skip_tags job_tags""",
    "workflow_job_template_nodes": f"{LAUNCH} workflow_job_template unified_job_template all_parents_must_converge identifier",
    "workflow_approval_templates": f"{NAMED} timeout",
    "users": "username first_name last_name email is_superuser is_system_auditor password",
    "teams": f"{NAMED} organization",
    "roles": "name",
    "labels": "name organization",
}
ROLES = {"teams": "admin member read", "job_templates": "admin execute read", "workflow_job_templates": "admin execute read approval"}
# Read-only fields that awx.awx sends.
READ_ONLY = {"job_templates": {"organization"}, "workflow_job_template_nodes": {"type"}}
UNIFIED = ("projects", "inventory_sources", "job_templates", "workflow_job_templates", "workflow_approval_templates")
NOTIFIED = [f"notification_templates_{event}" for event in ("started", "success", "error")]
RELATIONS = {
    "organizations": ["users"],
    "roles": ["users", "teams"],
    "job_templates": ["credentials", "labels", *NOTIFIED],
    "workflow_job_templates": [*NOTIFIED, "notification_templates_approvals"],
    "workflow_job_template_nodes": ["success_nodes", "failure_nodes", "always_nodes"],
}
INPUTS = {
    "Machine": "username password ssh_key_data ssh_public_key_data ssh_key_unlock become_method become_username become_password",
    "Source Control": "username password ssh_key_data ssh_key_unlock",
    "Vault": "vault_password vault_id",
    "Container Registry": "host username password verify_ssl",
    "OpenShift or Kubernetes API Bearer Token": "host bearer_token verify_ssl ssl_ca_cert",
}
KINDS = dict(zip(INPUTS, ("ssh", "scm", "vault", "registry", "kubernetes_bearer_token"), strict=True))
SECRETS = {"password", "ssh_key_data", "ssh_public_key_data", "ssh_key_unlock", "become_password", "vault_password", "token"}
SECRETS |= {"bearer_token", "ssl_ca_cert"}
CONFIGURATIONS: dict[str, dict[str, type]] = {
    "email": {"host": str, "port": int, "username": str, "password": str, "use_tls": bool, "use_ssl": bool, "sender": str, "recipients": list, "timeout": int},
    "slack": {"token": str, "channels": list},
    "webhook": {"url": str, "http_method": str, "disable_ssl_verification": bool, "username": str, "password": str, "headers": dict},
}
QUESTION = {"type", "question_name", "variable", "required"}
DEFAULTS = {"text": str, "textarea": str, "password": str, "multiplechoice": str, "multiselect": str, "integer": int, "float": float}


class Refusal(Exception):
    def __init__(self, text: str, status: int = 400) -> None:
        super().__init__(text)
        self.status = status


def demand(condition: t.Any, text: str) -> None:
    if not condition:
        raise Refusal(text)


def only(given: t.Iterable[str], known: t.Iterable[str]) -> None:
    unknown = sorted(set(given).difference(known))
    demand(not unknown, f"Unknown fields: {unknown}")


def check_survey(survey: Object) -> None:
    demand(set(survey) == {"name", "description", "spec"} and survey["spec"], "A survey has a name, a description and questions.")
    demand(len({each["variable"] for each in survey["spec"]}) == len(survey["spec"]), "A variable is duplicated.")
    for each in survey["spec"]:
        only(each, QUESTION | {"question_description", "default", "min", "max", "choices"})
        demand(set(each) >= QUESTION and isinstance(each["required"], bool) and each["type"] in DEFAULTS, f"Incomplete question: {each}")
        demand(each.get("default", "") == "" or isinstance(each["default"], DEFAULTS[each["type"]]), f"The default has the wrong type: {each}")
        demand(each["type"] != "multiplechoice" or each["default"] in each["choices"], f"The default is no choice: {each}")


class Awx:
    """`writes` has every request that is not a GET, `refusals` every error. An endpoint in `forbidden` cannot be written."""

    def __init__(self, token: str) -> None:
        self.token = token
        self.url = ""
        self.objects: dict[int, Object] = {}
        self.writes: list[str] = []
        self.refusals: list[str] = []
        self.forbidden: set[str] = set()
        self.create("organizations", {"name": "Default"})
        for name in INPUTS:
            self.create("credential_types", {"name": name})

    def all(self, kind: str) -> list[Object]:
        return [each for each in self.objects.values() if each["kind_"] in (UNIFIED if kind == "unified_job_templates" else [kind])]

    def named(self, kind: str, name: str) -> Object:
        (found,) = (each for each in self.all(kind) if name == each.get("name", each.get("identifier")))
        return found

    def create(self, kind: str, body: Object) -> Object:
        blank: Object = {**dict.fromkeys(FIELDS[kind].split()), **{name: [] for name in RELATIONS.get(kind, ())}}
        roles = {name: self.create("roles", {"name": name})["id"] for name in ROLES.get(kind, "").split()}
        return self.store({**blank, "id": max(self.objects, default=0) + 1, "kind_": kind, "survey_": {}, "roles_": roles}, body)

    def holders(self, kind: str, name: str, role: str) -> set[str]:
        """The users and teams that have a role of an object."""
        found = self.objects[self.named(kind, name)["roles_"][role]]
        return {self.objects[number].get("username") or self.objects[number]["name"] for number in found["users"] + found["teams"]}

    def delete_user(self, number: int) -> None:
        del self.objects[number]
        for each in (*self.all("organizations"), *self.all("roles")):
            each["users"] = [other for other in each["users"] if other != number]

    def store(self, old: Object, body: Object) -> Object:
        kind = old["kind_"]
        writable = FIELDS[kind].split()
        only(body, [*writable, *READ_ONLY.get(kind, ())])
        new = {**old, **{key: value.strip() if isinstance(value, str) else value for key, value in body.items() if key in writable}}
        if kind == "job_templates":
            new["organization"] = self.objects[new["project"]]["organization"]
        if kind == "credentials":
            new["kind"] = KINDS[self.objects[new["credential_type"]]["name"]]
        self.check(kind, new)
        self.objects[new["id"]] = new
        return new

    def check(self, kind: str, new: Object) -> None:
        if kind == "credentials":
            only(new["inputs"], INPUTS[self.objects[new["credential_type"]]["name"]].split())
        elif kind == "notification_templates":
            types = {key: type(value) for key, value in new["notification_configuration"].items()}
            demand(types == CONFIGURATIONS[new["notification_type"]], f"Wrong fields or types: {types}")
        elif kind == "job_templates":
            demand((REPOSITORY / new["playbook"]).is_file(), "Playbook not found for project.")
            demand(new["inventory"], "An inventory is required.")
        elif kind == "inventory_sources":
            demand(new["source"] != "scm" or new["source_project"], "Project required for scm type sources.")
        elif kind == "schedules":
            demand(re.fullmatch(r"DTSTART(;TZID=[^:]+:\d{8}T\d{6}|:\d{8}T\d{6}Z) RRULE:\S*INTERVAL=[1-9]\S*", new["rrule"]), "Invalid rrule.")
        if new.get("unified_job_template"):
            questions = {each["variable"]: each for each in self.objects[new["unified_job_template"]]["survey_"].get("spec", ())}
            answers = new["extra_data"] or {}
            only(answers, questions)
            demand(all(value in questions[name].get("choices", [value]) for name, value in answers.items()), "An answer is no choice.")
            demand(kind != "schedules" or all(name in answers for name, each in questions.items() if each["required"]), "A required answer is missing.")

    def shown(self, stored: Object) -> Object:
        found = copy.deepcopy({key: value for key, value in stored.items() if not key.endswith("_")})
        for field in ("inputs", "notification_configuration"):
            if field in found:
                found[field] = {key: HIDDEN if key in SECRETS and value else value for key, value in found[field].items()}
        url = f"/api/v2/{stored['kind_']}/{stored['id']}/"
        related = {"survey_spec": f"{url}survey_spec/"}
        if target := stored.get("unified_job_template"):
            related["unified_job_template"] = f"/api/v2/{self.objects[target]['kind_']}/{target}/"
        kind = "inventory" if stored["kind_"] == "inventories" else stored["kind_"].removesuffix("s")
        summary: Object = {"object_roles": {f"{name}_role": {"id": number} for name, number in stored["roles_"].items()}}
        if kind == "job_template":
            # api/serializers.py, JobTemplateSerializer.get_summary_fields.
            attached = [self.objects[number] for number in stored["credentials"]]
            summary["credentials"] = [{key: each[key] for key in ("id", "name", "kind")} for each in attached]
            labels = [{key: self.objects[number][key] for key in ("id", "name")} for number in stored["labels"]]
            summary["labels"] = {"count": len(labels), "results": labels[:10]}
        password = {"password": HIDDEN} if "password" in found else {}
        return {**found, **password, "type": kind, "url": url, "related": related, "summary_fields": summary, "scm_revision": ""}

    def page(self, found: t.Iterable[Object]) -> Object:
        results = [self.shown(each) for each in found]
        return {"count": len(results), "next": None, "previous": None, "results": results}

    def matches(self, stored: Object, key: str, value: str) -> bool:
        # awx.awx sends both for an ID, and no name here is a number.
        if key in ("or__id", "or__name"):
            return str(stored["id"]) == value
        if key == "organization__name":
            return bool(self.objects[stored["organization"]]["name"] == value)
        if key in ("name__startswith", "username__startswith"):
            return bool(stored[key.partition("__")[0]].startswith(value))
        demand(key in ("name", "username", "identifier", "organization", "inventory", "credential_type", "unified_job_template", "workflow_job_template"), key)
        return str(stored.get(key)) == value

    def answer(self, method: str, address: str, body: Object) -> tuple[int, Object | None]:
        url = urllib.parse.urlsplit(address)
        kind, *rest = url.path.removeprefix("/api/v2/").strip("/").split("/")
        if kind not in (*FIELDS, "unified_job_templates"):
            raise Refusal("Not found.", 404)
        if method != "GET":
            self.writes.append(f"{method} {url.path}")
            if kind in self.forbidden:
                raise Refusal("You do not have permission to perform this action.", 403)
        if method == "GET" and (not rest or rest[1:] == ["users"]):
            query = [(key, value) for key, value in urllib.parse.parse_qsl(url.query) if key != "page_size"]
            listed = [self.objects[number] for number in self.objects[int(rest[0])]["users"]] if rest else self.all(kind)
            return 200, self.page(each for each in listed if all(self.matches(each, *pair) for pair in query))
        if not rest:
            return 201, self.shown(self.create(kind, body))
        stored = self.objects[int(rest[0])]
        if rest[1:]:
            return self.answer_below(method, stored, rest[1], body)
        if (method, kind) == ("DELETE", "users"):
            self.delete_user(stored["id"])
            return 204, None
        demand(method in ("GET", "PATCH"), f"Unexpected {method}.")
        return 200, self.shown(stored if method == "GET" else self.store(stored, body))

    def answer_below(self, method: str, stored: Object, part: str, body: Object) -> tuple[int, Object | None]:
        if part == "survey_spec":
            if method == "POST":
                check_survey(body)
            if method != "GET":
                stored["survey_"] = body if method == "POST" else {}
            return 200, stored["survey_"] if method == "GET" else None
        if part == "create_approval_template":
            approval = self.create("workflow_approval_templates", body)
            stored["unified_job_template"] = approval["id"]
            return 201, self.shown(approval)
        if (stored["kind_"], part) == ("organizations", "users"):
            user = self.create("users", body)
            stored["users"].append(user["id"])
            return 201, self.shown(user)
        demand(part in RELATIONS.get(stored["kind_"], ()), f"Unknown relation {part}.")
        if method == "GET":
            return 200, self.page(self.objects[number] for number in stored[part])
        only(body, ("id", "disassociate"))
        if part == "credentials" and not body.get("disassociate"):
            # api/views/__init__.py, JobTemplateCredentialsList. Vaults with different identifiers are an exception.
            kinds = {self.objects[number]["kind"] for number in stored[part]} - {"vault"}
            demand(self.objects[body["id"]]["kind"] not in kinds, "A template has one credential of each type.")
        stored[part] = [number for number in stored[part] if number != body["id"]] + ([] if body.get("disassociate") else [body["id"]])
        return 204, None


@contextlib.contextmanager
def serving(token: str) -> t.Iterator[Awx]:
    awx = Awx(token)

    class Handler(http.server.BaseHTTPRequestHandler):
        def respond(self) -> None:
            body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
            try:
                if self.headers.get("Authorization") != f"Bearer {token}":
                    raise Refusal("Authentication credentials were not provided.", 401)
                status, answer = awx.answer(self.command, self.path, body)
            except Refusal as refusal:
                awx.refusals.append(f"{self.command} {self.path}: {refusal}")
                status, answer = refusal.status, {"error": str(refusal)}
            content = b"" if answer is None else json.dumps(answer).encode()
            self.send_response(status)
            headers = {"Content-Type": "application/json", "Content-Length": str(len(content)), "X-API-Product-Name": "AWX", "X-API-Product-Version": "24.6.1"}
            for name, value in headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST = do_PATCH = do_DELETE = respond

        def log_message(self, *_arguments: t.Any) -> None:
            """Tests read `writes` and `refusals` instead."""

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        awx.url = f"http://127.0.0.1:{server.server_port}"
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        try:
            yield awx
        finally:
            server.shutdown()
            thread.join()
