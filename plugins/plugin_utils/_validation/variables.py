# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables against the argument specs of the roles.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import difflib
import re
import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import Option
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest, listing, show, type_name

TYPE_WORDS = {
    "str": "a text",
    "int": "a whole number (int)",
    "float": "a number (float)",
    "bool": "true or false (bool)",
    "list": "a list",
    "dict": "a dictionary",
    "path": "a path",
    "raw": "any value",
    "bytes": "a size such as 512M",
    "bits": "a size in bits such as 1Mb",
    "json": "JSON",
    "jsonarg": "JSON",
}
# Variables whose absence would do harm, with what replaces each.
REMOVED = {
    "host_operators": "Add each person to platform_people under a new name, and remove host_operators. Then delete the "
    "old accounts on each host with userdel, and their lines in /etc/sudoers.d/60-platform-operators.",
    "platform_alert_url": "Add a channel to prometheus_channels, with this address as webhook and rollouts: true.",
}


@dataclasses.dataclass(frozen=True)
class TemplateFault:
    """A variable that could not be resolved.

    C(undefined) names what it wanted; C(later) is set if a run itself provides that, or another finding has the cause;
    C(direct) if the variable itself asks for it, and not only another one that it uses.
    """

    text: str
    undefined: tuple[str, ...] = ()
    later: bool = False
    direct: bool = True


UNDEFINED_PATTERNS = (re.compile(r"'([A-Za-z_][\w.]*)' is undefined"), re.compile(r"has no attribute '([A-Za-z_]\w*)'"))


def fault_from_error(text: str, later: t.Iterable[str] = (), source: str | None = None) -> TemplateFault:
    """Read the error of a template. C(later) holds names and paths that exist only during a run, C(source) the template's text."""
    undefined: list[str] = []
    for pattern in UNDEFINED_PATTERNS:
        undefined += [name for name in pattern.findall(text) if name not in undefined]
    text = " ".join(text.split())
    unknown_yet = any(name in undefined or (len(name) > 1 and "/" in name and name in text) for name in later)
    direct = source is None or not undefined or any(name.rpartition(".")[2] in source for name in undefined)
    return TemplateFault(text, tuple(undefined), unknown_yet, direct)


def follows_from(error: BaseException | None, kind: type[BaseException]) -> bool:
    while error and not isinstance(error, kind):
        error = error.__cause__ or error.__context__
    return error is not None


def accepted_by(spec: t.Mapping[str, t.Any]) -> str:
    """What an option accepts, in words."""
    kind = str(spec.get("type", "str"))
    words = TYPE_WORDS.get(kind, kind)
    if kind == "list" and spec.get("elements"):
        words += f" of which each element is {TYPE_WORDS.get(spec['elements'], spec['elements'])}"
    if spec.get("choices"):
        one_of = "one of " + ", ".join(show(choice).strip("'") for choice in spec["choices"])
        words = f"a list with any of {one_of[7:]}" if kind == "list" else one_of
    if spec.get("options"):
        keys = [f"{name} (required)" if sub.get("required") else name for name, sub in sorted(spec["options"].items())]
        words += " with " + ", ".join(keys)
    return words


def description_of(spec: t.Mapping[str, t.Any]) -> str:
    text = spec.get("description", "")
    text = str(text[0] if isinstance(text, (list, tuple)) and text else text or "")
    return re.sub(r"\b[A-Z]{1,3}\(([^)]*)\)", r"\1", text)


def has_nested_secret(spec: t.Mapping[str, t.Any]) -> bool:
    return any(sub.get("no_log") or has_nested_secret(sub) for sub in (spec.get("options") or {}).values())


def spec_secrets(options: t.Mapping[str, t.Mapping[str, t.Any]]) -> set[str]:
    return {name for name, spec in options.items() if spec.get("no_log")}


def check_value(findings: Findings, host: str, name: str, value: t.Any, spec: t.Mapping[str, t.Any], secret: bool) -> t.Any:
    """One variable against its entry in an argument spec; all that is wrong inside it is reported. Returns the value in its type."""
    hidden = secret or bool(spec.get("no_log")) or has_nested_secret(spec)
    kind = spec.get("type", "str")
    fields = {"variable": name, "value": show(value, hidden), "accepted": accepted_by(spec), "fix": f"Change {name} where the inventory sets it."}
    if value is None:
        if spec.get("required"):
            findings.add("VARIABLE_MISSING", f"{name} is empty (null).", host, **fields)
        return None
    if kind in ("list", "dict") and isinstance(value, str):
        # Ansible would read a text as a list or a dictionary here, but the role gets the text.
        what = "a text" if hidden else f"the text {show(value)}"
        findings.add("VARIABLE_TYPE", f"{name} is {what} and not a {TYPE_WORDS[kind][2:]}.", host, **fields)
        return value
    # The validator converts in place and takes no tagged or lazy containers: it gets a plain copy.
    entry = {key: item for key, item in spec.items() if key not in ("default", "required", "description", "version_added")}
    result = ArgumentSpecValidator({name: entry}).validate({name: plain(value)})
    for error in result.errors:
        code = "VARIABLE_TYPE" if type(error).__name__ in ("ArgumentTypeError", "ElementError", "SubParameterTypeError") else "VARIABLE_VALUE"
        if hidden:
            message = f"{name} does not have the accepted form."
        elif code == "VARIABLE_TYPE" and not spec.get("options") and kind != "list":
            message = f"{name} is {show(value)} ({type_name(value)})."
        else:
            message = f"{name}: {error.msg.rstrip('.')}."
        findings.add(code, message, host, **fields)
    return value if result.error_messages else result.validated_parameters[name]


def check_format(findings: Findings, host: str, option: Option, value: t.Any, secret: bool) -> t.Any:
    """One variable against its format. Returns the value as the role's templates get it."""
    name, hidden = option.path, secret or has_nested_secret(option.spec)
    refused = list(option.refused(value))
    if secret and option.kind == "str" and isinstance(value, (bool, int, float)):
        refused.append((value, "a text: put the value in quotes, or YAML reads it as a number or a boolean"))
    for part, accepted in refused:
        message = f"{name} does not have the accepted form." if hidden else f"{name} {'is' if part is value else 'has'} {show(part)}."
        findings.add("VARIABLE_VALUE", message, host, variable=name, value=show(part, hidden), accepted=accepted, fix=f"Change {name} where it is set.")
    return option.converted(value)


def check_role_variables(
    findings: Findings,
    host: str,
    role: str,
    options: t.Mapping[str, t.Mapping[str, t.Any]],
    values: dict[str, t.Any],
    problems: t.Mapping[str, TemplateFault],
    secrets: t.Container[str],
) -> set[str]:
    """All variables of a role on one host, which get the types they should have. Returns the names of required ones that are missing."""
    missing: set[str] = set()
    for name, spec in sorted(options.items()):
        secret = name in secrets or bool(spec.get("no_log"))
        if name in values:
            if secret and values[name] in (None, "") and spec.get("required"):
                missing.add(name)
            else:
                values[name] = check_value(findings, host, name, values[name], spec, secret)
        elif name not in problems and spec.get("required"):
            missing.add(name)
            if not secret:
                findings.add(
                    "VARIABLE_MISSING",
                    f"{name} is not defined. {description_of(spec)}",
                    host,
                    variable=name,
                    value="undefined",
                    accepted=accepted_by(spec),
                    fix=f"Set {name} in the inventory (group_vars/all, or for the group {role}).",
                )
    return missing


def check_problems(findings: Findings, host: str, problems: t.Mapping[str, TemplateFault], missing: t.Container[str], secrets: t.Container[str] = ()) -> None:
    """Variables that could not be resolved, apart from those that follow from one that is reported as missing. An error may quote a secret."""
    asked = {item for problem in problems.values() if problem.direct for item in problem.undefined}
    for name, problem in sorted(problems.items()):
        if problem.later or any(item in missing for item in problem.undefined):
            continue
        if not problem.direct and asked.issuperset(problem.undefined):
            continue
        if problem.undefined:
            wanted = listing(problem.undefined)
            message = f"{name} refers to {wanted}, which is not defined."
            fix = f"Define {wanted} for this host, or change {name}."
        else:
            message = f"{name} cannot be resolved" + ("." if name in secrets else f": {problem.text}")
            fix = f"Correct the template of {name}."
        findings.add("VARIABLE_TEMPLATE", message, host, variable=name, value="<cannot be resolved>", accepted="a value that can be resolved", fix=fix)


def check_unknown(
    findings: Findings, host: str, names: t.Iterable[str], known: t.Collection[str], roles: t.Iterable[str], show_value: t.Callable[[str], str]
) -> None:
    """Names that no role knows: those with a role's prefix, and those that are almost a role's variable."""
    prefixes = tuple(f"{role}_" for role in roles)
    by_initial: dict[str, list[str]] = collections.defaultdict(list)
    for item in known:
        by_initial[item[:1]].append(item)
    for name in sorted(names):
        if name in known or name.startswith(("ansible_", "_")):
            continue
        if name in REMOVED:
            findings.add("VARIABLE_REMOVED", f"{name} is no longer read.", host, variable=name, fix=REMOVED[name])
        elif name.startswith(prefixes):
            guess = closest(name, known)
            findings.add(
                "VARIABLE_UNKNOWN",
                f"{name}: unknown, did you mean {guess}?" if guess else f"{name}: no role knows this variable.",
                host,
                variable=name,
                value=show_value(name),
                accepted=guess or "a variable of a role's meta/argument_specs.yml",
                fix=f"Rename {name} to {guess}, or remove it." if guess else f"Remove {name}, or give it a name without a role's prefix.",
            )
        elif "_" in name and len(name) >= 8:
            near = difflib.get_close_matches(name, by_initial.get(name[:1], ()), n=1, cutoff=0.9)
            if near:
                findings.add(
                    "VARIABLE_SIMILAR",
                    f"{name}: nothing uses it; did you mean {near[0]}?",
                    host,
                    variable=name,
                    value=show_value(name),
                    accepted=near[0],
                    fix=f"Rename {name} to {near[0]}, or choose a name that is less alike.",
                )
