# SPDX-License-Identifier: GPL-3.0-or-later
"""What an audit reports, and what it reads from its programs."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host.audit import container_profile, finding, lynis_report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.audit_report import audit_report, audit_targets

RULE = {"protocol": "tcp", "any": False, "to": "", "sources": ["192.0.2.1"], "ports": [27017]}
REACHED = {"192.0.2.2:22": "open", "192.0.2.2:27017": "refused", "192.0.2.2:9100": "dropped"}


def hosts(reached=None, **changes):
    common = {"ssh": {"port": "22", "networks": ["192.0.2.0/24", "::/0"]}, "minimum": 80, "exceptions": [], "seen": {"index": 80, "findings": []}}
    seen = {"index": 80, "findings": [finding("lynis A-1", "a | <b>", False)], "listening": [9100]}
    data = {"address": "192.0.2.2", "rules": [RULE, {**RULE, "to": "vip", "ports": [9000]}], "seen": seen, "reached": {"192.0.2.1:22": "open"}}
    return {"app": {**common, "address": "192.0.2.1", "rules": [], "reached": {**REACHED, **(reached or {})}}, "data": {**common, **data, **changes}}


@pytest.mark.parametrize(
    ("audited", "failures"),
    [
        (hosts(), []),
        (hosts({"192.0.2.2:9100": "open"}), ["data: reach 9100 from app: No rule allows it"]),
        (hosts({"192.0.2.2:9100": "refused"}), ["data: reach 9100 from app: No rule allows it"]),
        (hosts({"192.0.2.2:27017": "dropped"}), ["data: reach 27017 from app: A rule allows it"]),
        (hosts({"192.0.2.2:9100": "open"}, exceptions=[{"check": "reach 9100 *", "reason": "An agent."}]), []),
        (hosts({"192.0.2.2:9100": "open"}, exceptions=[{"check": "*", "reason": " "}]), ["data: reach 9100"]),
        (hosts(minimum=81), ["data: lynis index: It is 80"]),
        (hosts(seen={"msg": "No lynis."}), ["data: audit: The host was not audited. No lynis."]),
        ({**hosts(), "lost": {}}, ["lost: audit: The host was not audited."]),
    ],
)
def test_failures(audited, failures):
    found = audit_report(audited, "Audit")["failures"]
    assert len(found) == len(failures) and all(map(str.startswith, found, failures)), found


def test_the_report_has_the_matrix_and_keeps_text_as_text():
    assert set(audit_targets(hosts(), "app")) == set(REACHED)
    lines = audit_report(hosts(), "Audit")["text"].splitlines()
    assert {"| data | 27017 | app |", "| data | 9100 | no other host |", r"| lynis A-1 | data | a \| \<b\> |"} <= set(lines)


def test_the_data_file_of_lynis():
    lines = [
        "warning[]=PKGS-7392|Found one or more vulnerable packages.|-|-|",
        "suggestion[]=SSH-7408|Consider hardening SSH configuration|Port (set 22 to )|-|",
        "details[]=SSH-7408|sshd|desc:sshd option Port;field:Port;prefval:;value:22;|",
        "hardening_index=81",
    ]
    index, found = lynis_report("\n".join(lines))
    assert (index, [(each["check"], each["grave"]) for each in found]) == (81, [("lynis SSH-7408 Port", False), ("lynis PKGS-7392", True)])
    with pytest.raises(KeyError):
        lynis_report("\n".join(lines[:-1]))


def test_a_container_is_not_audited_for_its_machines_kernel():
    lines = ["config-data=sysctl;kernel.sysrq;0;1;", "config-data=sysctl;net.ipv4.tcp_syncookies;1;1;", "colors=yes"]
    assert container_profile("\n".join(lines)) == "skip-test=KRNL-6000:kernel.sysrq\n"
