# SPDX-License-Identifier: GPL-3.0-or-later
"""A mistake in inventories/prod gets one finding, which names the variable that the user has typed."""

import pytest
from ansible import context
from ansible.template import trust_as_template
from owner_system import System, copy_with_answers, deployable

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import pasted
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.causes import Sources, only_causes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.first_run import before_first_run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import check_placeholders
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import with_preflight
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.root_login import stated_login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.vip_advice import WAYS

VIP, DOMAIN = "platform_vip: 192.0.2.14", "platform_domain: data.example.org"


def validated(path, only_checks=True):
    return System(path).findings(only_checks)


def with_edit(folder, old, new):
    path = deployable(folder)
    text = (path / "hosts.yml").read_text()
    assert f"    {VIP}\n" in text and old in text
    (path / "hosts.yml").write_text(text.replace(old, new))
    return validated(path)


@pytest.mark.parametrize(
    ("old", "new", "code", "variable", "fix"),
    [
        (DOMAIN, "platform_domain: Data.Example.org.", "DOMAIN_INVALID", "platform_domain", DOMAIN),
        (DOMAIN, "platform_domain: https://data.example.org/", "DOMAIN_INVALID", "platform_domain", DOMAIN),
        (DOMAIN, "platform_domain: [a.org]", "DOMAIN_INVALID", "platform_domain", "Set"),
        (DOMAIN, "platform_domain:", "DOMAIN_INVALID", "platform_domain", "Set"),
        ("host: 192.0.2.11", "host: 192.0.2.311", "ADDRESS_INVALID", "ansible_host", "Set ansible_host"),
        ("host: 192.0.2.12", "host: 192.0.2.11", "ADDRESS_DUPLICATE", "ansible_host", "Correct ansible_host"),
        (VIP, "platform_vip:", "VARIABLE_MISSING", "platform_vip", WAYS),
        (VIP, 'platform_vip: ""', "ADDRESS_INVALID", "platform_vip", WAYS),
        (VIP, "platform_vip: 192.0.2.11", "VIP_IS_HOST_ADDRESS", "platform_vip", WAYS),
        (VIP, "platform_vip: 198.51.100.9", "VIP_OTHER_NETWORK", "platform_vip", WAYS),
        (VIP, f"{VIP}\n    ansible_user: root", "ROOT_LOGIN", "ansible_user", "root@192.0.2.13; do cat"),
        (VIP, f"{VIP}\n    api_bucket_gold: Gold Tables", "APP_USES", "api_bucket_gold", "Correct api_bucket_gold"),
        (VIP, f"{VIP}\n    api_memory_mib: 1G", "VARIABLE_TYPE", "api_memory_mib", "Change api_memory_mib"),
        (VIP, f"{VIP}\n    api_users: {{maria: {{}}}}", "PRESET_SETTING", "api_users.maria.password_hash", "Correct"),
        (VIP, f"{VIP}\n    api_public_tables: [wether]", "PRESET_NO_MATCH", "api_public_tables", "Correct"),
        (VIP, f"{VIP}\n    api_users:", "VARIABLE_MISSING", "api_users", "remove its line"),
        (VIP, f"{VIP}\n    api_cors_origins:", "VARIABLE_MISSING", "api_cors_origins", "remove its line"),
        ("zone: a", "zone: \u201ca\u201d", "VARIABLE_PASTED", "platform_zone", "plain quotes"),
    ],
)
def test_one_mistake_is_named_once(tmp_path, old, new, code, variable, fix):
    found = with_edit(tmp_path, old, new)
    assert [(finding.code, finding.variable) for finding in found] == [(code, variable)]
    assert fix in found[0].fix


def test_prod_needs_no_address(tmp_path):
    assert with_edit(tmp_path, VIP, "") == []


@pytest.mark.parametrize(("only_checks", "code"), [(True, "FIRST_RUN_PENDING"), (False, "SECRET_MISSING")])
def test_a_new_prod_is_told_once_what_creates_its_secrets(tmp_path, only_checks, code):
    (finding,) = validated(copy_with_answers(tmp_path), only_checks)
    assert (finding.code, finding.level == "warning") == (code, only_checks) and "site.yml" in finding.fix


@pytest.mark.parametrize(("code", "variable"), [("SECRET_MISSING", "empty_password"), ("IMAGE_NOT_FOUND", "image")])
def test_what_no_first_run_creates_stays_an_error(code, variable):
    findings = Findings()
    findings.add(code, "It is missing.", variable=variable)
    assert before_first_run(findings, {"empty_password"}, True).codes() == [code]


@pytest.mark.parametrize(
    ("wrong", "named"),
    [
        (["typed", "derived", "second", "from_others"], ["typed"]),
        (["second"], ["typed"]),
        (["other", "derived"], ["other", "typed"]),
        (["from_others"], ["from_others"]),
        (["hen", "egg"], ["egg", "hen"]),
    ],
)
def test_only_the_cause_is_blamed(wrong, named):
    uses = {"derived": "typed", "second": "derived", "from_others": "hostvars", "hen": "egg", "egg": "hen"}
    defaults = {name: trust_as_template(f"{{{{ {used} }}}}") for name, used in uses.items()}
    findings = Findings()
    for name in wrong:
        findings.add("VARIABLE_VALUE", f"{name} is wrong.", "node1", variable=name)
    kept = only_causes(findings, lambda _host: Sources({"typed": "a", "other": "b"}, defaults, {}))
    assert [finding.variable for finding in kept.sorted()] == named


@pytest.mark.parametrize(
    ("name", "meant", "fault"),
    [
        ("ansible_host:\xa0192.0.2.11", "ansible_host", "is written with the character U+00A0 (no-break space)"),
        ("\u200bknown", "known", "is written with the character U+200B (zero width space)"),
        ("known:hush\xa0", "known", "has no space after its colon"),
        ("known", "", ""),
        ("own:name", "", ""),
    ],
)
def test_a_name_that_only_looks_like_a_variable(name, meant, fault):
    assert pasted.fault_of(name, {"known"}) == (meant, fault)


def test_placeholders_name_the_ways_and_the_networks():
    findings = Findings()
    check_placeholders(findings, {"node1": {"platform_vip": "change-me", "edge_load_balancer_networks": ["change-me"]}})
    networks, vip = findings.sorted()
    assert "load balancer connects" in networks.accepted and vip.fix.endswith(WAYS)


@pytest.mark.parametrize(
    ("values", "option", "login"),
    [({}, None, ""), ({}, "root", "root"), ({"ansible_user": "deploy"}, "root", "deploy")],
)
def test_the_inventory_overrides_the_user_of_the_command_line(monkeypatch, values, option, login):
    monkeypatch.setattr(context, "CLIARGS", {"remote_user": option})
    assert stated_login(values) == login


def test_hosts_that_say_that_the_login_is_root_share_one_finding():
    hosts = {name: {"address": name, "connection": {"ansible_host": name}} for name in "abc"}
    hosts["b"]["connection"]["ansible_port"] = 2222
    answers = {name: {"findings": [], "is_root_login": name != "c"} for name in hosts}
    (finding,) = with_preflight({"hosts": hosts}, answers)[0].sorted()
    assert finding.code == "ROOT_LOGIN" and "for login in root@a ssh://root@b:2222; do" in finding.fix
