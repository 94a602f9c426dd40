# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables against argument specs."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secrets import missing_secret
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.variables import (
    TemplateFault,
    check_problems,
    check_role_variables,
    check_unknown,
    fault_from_error,
)
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import only

SPECS: dict[str, dict[str, dict[str, t.Any]]] = {
    "platform": {
        "platform_address": {"type": "str"},
        "platform_vip": {"type": "str", "required": True, "description": "Address of the edge."},
        "platform_allow_unpinned_images": {"type": "bool"},
        "platform_operations_networks": {"type": "list", "elements": "str"},
        "platform_minimum_inodes": {"type": "int"},
        "platform_minimum_disk_gib": {"type": "float"},
        "platform_images": {"type": "dict", "required": True},
        "platform_ca_passphrase": {"type": "str", "required": True, "no_log": True},
    },
    "minio": {
        "minio_drives": {"type": "int", "required": True},
        "minio_mode": {"type": "str", "choices": ["fast", "safe"]},
        "minio_buckets": {
            "type": "list",
            "elements": "dict",
            "options": {"name": {"type": "str", "required": True}, "days": {"type": "int"}},
        },
        "minio_users": {"type": "list", "elements": "dict", "options": {"key": {"type": "str", "no_log": True, "required": True}}},
        "minio_root_password": {"type": "str", "required": True, "no_log": True},
    },
}
KNOWN = {name for options in SPECS.values() for name in options}


def variables(role: str, **values: t.Any) -> Findings:
    findings = Findings()
    good: dict[str, t.Any] = {"platform_vip": "192.0.2.1", "platform_images": {}, "platform_ca_passphrase": "x", "minio_drives": 2, "minio_root_password": "x"}
    good.update(values)
    check_role_variables(findings, "h", role, SPECS[role], {k: v for k, v in good.items() if v is not ...}, {}, set())
    return findings


@pytest.mark.parametrize(
    ("role", "values", "code", "text"),
    [
        ("minio", {"minio_drives": "two"}, "VARIABLE_TYPE", "a whole number"),
        ("minio", {"minio_drives": [1]}, "VARIABLE_TYPE", "minio_drives is [1] (list)"),
        ("minio", {"minio_drives": 2.5}, "VARIABLE_TYPE", "2.5"),
        ("minio", {"minio_mode": "quick"}, "VARIABLE_VALUE", "one of fast, safe"),
        ("minio", {"minio_buckets": [{"days": 1}]}, "VARIABLE_VALUE", "name"),
        ("minio", {"minio_buckets": [{"name": "a", "days": "x"}]}, "VARIABLE_TYPE", "days"),
        ("minio", {"minio_buckets": [{"name": "a", "day": 1}]}, "VARIABLE_VALUE", "day"),
        ("minio", {"minio_buckets": "bronze"}, "VARIABLE_TYPE", "and not a list"),
        ("minio", {"minio_users": [{"key": {}, "nokey": "TopSecret"}]}, "VARIABLE_VALUE", "accepted form"),
        ("minio", {"minio_drives": None}, "VARIABLE_MISSING", "empty (null)"),
        ("minio", {"minio_drives": ...}, "VARIABLE_MISSING", "not defined"),
        ("platform", {"platform_vip": ...}, "VARIABLE_MISSING", "Address of the edge"),
        ("platform", {"platform_allow_unpinned_images": "perhaps"}, "VARIABLE_TYPE", "true or false"),
        ("platform", {"platform_images": "minio=x"}, "VARIABLE_TYPE", "a dictionary"),
        ("platform", {"platform_operations_networks": {"a": 1}}, "VARIABLE_TYPE", "list"),
        ("platform", {"platform_minimum_disk_gib": "much"}, "VARIABLE_TYPE", "a number"),
    ],
)
def test_wrong_values(role: str, values: dict[str, t.Any], code: str, text: str) -> None:
    findings = variables(role, **values)
    assert set(findings.codes()) == {code}, report(findings.sorted())
    assert text in report(findings.sorted())
    assert "TopSecret" not in report(findings.sorted())


@pytest.mark.parametrize(
    ("role", "values"),
    [
        ("minio", {"minio_drives": "2"}),
        ("platform", {"platform_allow_unpinned_images": "yes"}),
        ("platform", {"platform_minimum_inodes": "1000"}),
        ("platform", {"platform_operations_networks": []}),
        ("minio", {"minio_buckets": [{"name": "bronze", "days": "30"}]}),
    ],
)
def test_what_ansible_accepts_is_accepted(role: str, values: dict[str, t.Any]) -> None:
    assert variables(role, **values).codes() == []


def test_values_get_their_type() -> None:
    values: dict[str, t.Any] = {"minio_drives": "4", "minio_root_password": "x"}
    check_role_variables(Findings(), "h", "minio", SPECS["minio"], values, {}, set())
    assert values["minio_drives"] == 4


def test_all_mistakes_of_a_value_are_reported() -> None:
    findings = variables("minio", minio_drives="x", minio_mode="y", minio_buckets=[{"name": "a", "days": "x"}, {"days": 1}])
    assert len(findings) >= 4
    assert {finding.variable for finding in findings.sorted()} == {"minio_drives", "minio_mode", "minio_buckets"}


def test_a_missing_secret_is_left_to_the_secrets() -> None:
    findings = Findings()
    missing = check_role_variables(findings, "h", "minio", SPECS["minio"], {"minio_drives": 1}, {}, set())
    assert missing == {"minio_root_password"} and findings.codes() == []
    missing_secret(findings, "minio_root_password", ["h"])
    assert "24 or more" in str(only(findings, "SECRET_MISSING").accepted)
    assert "playbooks/secrets.yml" in str(only(findings, "SECRET_MISSING").fix)


@pytest.mark.parametrize(
    ("name", "code", "guess"),
    [
        ("minio_drivs", "VARIABLE_UNKNOWN", "minio_drives"),
        ("platform_adress", "VARIABLE_UNKNOWN", "platform_address"),
        ("minio_completely_different", "VARIABLE_UNKNOWN", None),
        ("mino_root_password", "VARIABLE_SIMILAR", "minio_root_password"),
        ("pltform_address", "VARIABLE_SIMILAR", "platform_address"),
        ("ansible_host", None, None),
        ("my_own_variable", None, None),
        ("minio_drives", None, None),
    ],
)
def test_unknown_variables(name: str, code: str | None, guess: str | None) -> None:
    findings = Findings()
    check_unknown(findings, "h", [name], KNOWN, SPECS, lambda item: "1")
    assert findings.codes() == ([code] if code else [])
    if guess:
        assert f"did you mean {guess}?" in findings.sorted()[0].message


@pytest.mark.parametrize(
    ("text", "undefined", "later"),
    [
        ("'platform_vip' is undefined", ("platform_vip",), False),
        ("Error: object of type 'HostVarsVars' has no attribute 'platform_vip'", ("platform_vip",), False),
        ("'ansible_facts' is undefined", ("ansible_facts",), True),
        ("could not find /x/pki/hosts/a.key", (), True),
        ("the filter failed", (), False),
    ],
)
def test_errors_of_templates_are_read(text: str, undefined: tuple[str, ...], later: bool) -> None:
    problem = fault_from_error(text, ["ansible_facts", "/x/pki"])
    assert (problem.undefined, problem.later) == (undefined, later)


def test_what_follows_from_a_missing_variable_is_not_reported_again() -> None:
    findings = Findings()
    problems = {
        "a": TemplateFault("", ("gone",)),
        "b": TemplateFault("", ("other",)),
        "c": TemplateFault("wrong"),
        "d": TemplateFault("", ("ansible_facts",), True),
    }
    problems["e"] = fault_from_error("'other' is undefined", (), "{{ b }}")
    check_problems(findings, "h", problems, {"gone"})
    assert [finding.variable for finding in findings.sorted()] == ["b", "c"]
    assert "Define other" in str(findings.sorted()[0].fix)
