# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the role awx: their defaults and types, and what is wrong with them. No message has a secret.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_time_zone
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import typed_scalar

Values = t.Mapping[str, t.Any]

# awx.awx takes a name of digits for an ID, and one with ++ for a URL. AWX strips spaces at both ends.
NAME = (r"(?!\d+$)(?!.*\+\+)\S(.{0,98}\S)?", "a name of up to 100 characters, not only digits, without ++ and without spaces at its ends")
PATH = (r"(?!/)(?!(.*/)?\.\.(/|$))\S(.*\S)?", "a path inside the repository")
# By option, or by option and key: the pattern of its text, and what that accepts.
FORMS = {
    "awx_url": (r"https?://[^\s/@?#]+(/[^\s?#]*)?", "a URL such as https://awx.example.org, without a login"),
    "awx_token": (r"[!-~]+", "a token without spaces or line ends, here or in the environment variable CONTROLLER_OAUTH_TOKEN"),
    "awx_organization": NAME,
    "awx_name": NAME,
    "awx_image": (r"[\w.-]+(:\d+)?(/[a-z0-9._-]+)+(:\w[\w.-]*)?(@sha256:[0-9a-f]{64})?", "an image such as registry.example.org/platform-ee:1"),
    "awx_project_url": (
        r"(https?://|(ssh|git)://([\w.-]+@)?)[^\s/@]+/\S+|[\w.-]+@[\w.-]+:\S+",
        "a Git URL without a login; that belongs in awx_project_username and awx_project_password",
    ),
    "awx_project_branch": (r"\S+", "a branch, tag or commit"),
    "awx_playbook_directory": PATH,
    "awx_environments.name": (r"[A-Za-z][\w-]{0,49}", "a letter, followed by up to 49 letters, digits, - and _"),
    "awx_environments.inventory": PATH,
    "awx_environments.kubernetes_url": (r"https://[^\s/@?#]+(/[^\s?#]*)?", "an HTTPS URL without a login"),
    "awx_environments.kubernetes_token": (r"[!-~]+", "a token without spaces or line ends"),
    "awx_schedules.at": (r"([01]?[0-9]|2[0-3]):[0-5][0-9]", 'a time of day in quotes, such as "04:15"'),
    "awx_notifications.name": NAME,
    "awx_notifications.url": (r"https?://\S+", "an HTTP or HTTPS URL"),
}
KUBERNETES = ("kubernetes_url", "kubernetes_token", "kubernetes_ca")
# By type of notification, the keys that it needs.
NEEDED = {"email": ("host", "sender", "to"), "slack": ("password", "to"), "webhook": ("url",)}


def completed(given: Values, options: Values) -> dict[str, t.Any]:
    """With defaults and types. Ansible has checked the values against `options`, but hands them over as they were given."""
    found = {}
    for key, spec in options.items():
        value = spec.get("default") if given.get(key) is None else given[key]
        if spec["type"] == "list" and value is not None and not isinstance(value, list):
            value = [each for each in str(value).split(",") if each]
        if "options" in spec:
            value = [completed(each, spec["options"]) if isinstance(each, dict) else each for each in value or ()]
        found[key] = typed_scalar(value, spec["type"])
    return found


def shown(value: t.Any, spec: Values) -> str:
    if value in (None, ""):
        return "empty"
    # A URL may have a password in it.
    return "not accepted" if spec.get("no_log") or "@" in str(value) else str(value)


def form_problems(values: Values, options: Values, path: str = "", where: str = "") -> t.Iterator[str]:
    for key, spec in options.items():
        value, name = values[key], f"{where}{key}"
        if "options" in spec:
            for number, each in enumerate(value):
                if isinstance(each, dict):
                    yield from form_problems(each, spec["options"], f"{key}.", f"{name}[{number}].")
                else:
                    yield f"{name}[{number}] has to be a dictionary."
        elif value is None:
            if spec.get("required"):
                yield f"{name} is empty; it is required."
        elif spec.get("elements", spec["type"]) == "str" and not all(isinstance(each, str) for each in (value if spec["type"] == "list" else [value])):
            # YAML has changed it already: 1.10 is 1.1, and 14:30 is 870.
            yield f"{name} is not text; put it in quotes."
        elif path + key in FORMS and not re.fullmatch(FORMS[path + key][0], value):
            yield f"{name} is {shown(value, spec)}; it has to be {FORMS[path + key][1]}."


def key_problems(name: str, key: str, passphrase: str | None, advice: str) -> t.Iterator[str]:
    """AWX refuses a passphrase for a key without one, and the reverse."""
    # ansible-test loads the filters without cryptography.
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives import serialization

    load = serialization.load_ssh_private_key if "BEGIN OPENSSH PRIVATE KEY" in key else serialization.load_pem_private_key
    try:
        load(key.encode(), passphrase.encode() if passphrase else None)
    except (TypeError, ValueError):
        yield f"{name} cannot be read; it has to be the text of a private key, with its line ends, {advice}."
    except UnsupportedAlgorithm:
        # OpenSSH may know it.
        return


def repeated(names: t.Sequence[str]) -> list[str]:
    return sorted({name for name in names if names.count(name) > 1})


def login_problems(settings: Values) -> t.Iterator[str]:
    if bool(settings["awx_registry_username"]) != bool(settings["awx_registry_password"]):
        yield "Only one of awx_registry_username and awx_registry_password is set; set both or none."
    if settings["awx_project_password"] and not settings["awx_project_username"]:
        yield "awx_project_username is empty; awx_project_password needs it."
    if settings["awx_project_ssh_key"]:
        yield from key_problems("awx_project_ssh_key", settings["awx_project_ssh_key"], None, "without a passphrase")


def environment_problems(settings: Values, templates: Values) -> t.Iterator[str]:
    names = [each["name"] for each in settings["awx_environments"]]
    if not names:
        yield "awx_environments is empty; it has to have at least one environment."
    yield from (f"awx_environments has {name} twice; each name has to be unique." for name in repeated(names))
    for number, each in enumerate(settings["awx_environments"]):
        where = f"awx_environments[{number}]"
        yield from key_problems(f"{where}.ssh_key", each["ssh_key"], each["ssh_passphrase"], "and ssh_passphrase has to be set only if the key has one")
        yield from (f"{where}.templates has {name}; accepted are {', '.join(templates)}." for name in each["templates"] or () if name not in templates)
        cluster = [each[key] for key in KUBERNETES]
        if any(cluster) and not all(cluster):
            yield f"{where} has only some of {', '.join(KUBERNETES)}; set all or none."
        elif any(cluster) and "-----BEGIN CERTIFICATE-----" not in each["kubernetes_ca"]:
            yield f"{where}.kubernetes_ca cannot be read; it has to be the text of a certificate in PEM form."
    stages = settings["awx_workflow"]
    if stages and not (len(stages) == len(set(stages)) == 2 and set(stages) <= set(names)):
        yield f"awx_workflow is {', '.join(stages)}; it has to be two different names from awx_environments ({', '.join(names)}), or [] for no workflow."
    if not 0 <= settings["awx_approval_timeout"] < 2**31:
        yield f"awx_approval_timeout is {settings['awx_approval_timeout']}; it has to be a number of seconds, or 0 for no limit."


def schedule_problems(settings: Values, unattended: t.Sequence[str]) -> t.Iterator[str]:
    names = [each["name"] for each in settings["awx_environments"]]
    if not is_time_zone(settings["awx_time_zone"]):
        yield f"awx_time_zone is {settings['awx_time_zone'] or 'empty'}; it has to be a time zone such as America/Sao_Paulo."
    for number, each in enumerate(settings["awx_schedules"]):
        where = f"awx_schedules[{number}]"
        if each["template"] not in unattended:
            yield f"{where}.template is {each['template']}; it has to be a template without required questions: {', '.join(unattended)}."
        if each["only_with_gate"] and each["template"] != "scan_images":
            yield f"{where}.only_with_gate is true for {each['template']}; it is accepted for scan_images."
        yield from (f"{where}.environments has {name}; accepted are {', '.join(names)}." for name in each["environments"] or () if name not in names)
    jobs = [f"{each['template']} in {name}" for each in settings["awx_schedules"] for name in each["environments"] or dict.fromkeys(names)]
    yield from (f"awx_schedules has {job} twice; one schedule is accepted." for job in repeated(jobs))


def notification_problems(notifications: t.Sequence[Values]) -> t.Iterator[str]:
    yield from (f"awx_notifications has {name} twice; each name has to be unique." for name in repeated([each["name"] for each in notifications]))
    for number, each in enumerate(notifications):
        where = f"awx_notifications[{number}]"
        yield from (f"{where}.{key} is empty; the type {each['type']} needs it." for key in NEEDED[each["type"]] if not each[key])
        if not 0 < each["port"] < 65536:
            yield f"{where}.port is {each['port']}; it has to be from 1 to 65535."


def problems(settings: Values, options: Values, templates: Values, unattended: t.Sequence[str]) -> list[str]:
    """`unattended` are the templates that a schedule can start. How the values fit together is checked once each has the right form."""
    return list(form_problems(settings, options)) or [
        *login_problems(settings),
        *environment_problems(settings, templates),
        *schedule_problems(settings, unattended),
        *notification_problems(settings["awx_notifications"]),
    ]
