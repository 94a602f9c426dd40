# SPDX-License-Identifier: GPL-3.0-or-later
"""The audit of a hardened host, and the replacement of passwords and of the CA."""

import re

import pytest

from harness import pages, visitors

pytestmark = pytest.mark.long

REASON = "A container has the kernel, the resolver and the packages that it was given."
LOG_IN = "import psycopg2; psycopg2.connect({url!r})"


def test_the_audit_has_no_failure_and_lynis_gives_80(notes):
    notes.site.write(audit={"host_audit_exceptions": [{"check": "lynis *-*", "reason": REASON}]})
    notes.type(pages.command("docs/guides/security.md", "playbook audit"))
    report = (notes.project.inventory() / ".platform/reports/audit.md").read_text()
    assert int(re.search(r"(?m)^\| node1 \| (\d+) \|$", report)[1]) >= 80, report


def test_rotated_passwords_replace_the_old_ones(notes):
    old = notes.site.run_in("web", "printenv", "DATABASE_URL")[1]
    with visitors.traffic(notes.read, 1) as reads:
        notes.type(pages.command("docs/guides/secrets.md", "rotate_secrets="))
    reads.assert_none_failed("the rotation")
    new = notes.site.run_in("web", "printenv", "DATABASE_URL")[1]
    assert [notes.site.run_in("web", "python", "-c", LOG_IN.format(url=url))[0] for url in (old, new)] == [1, 0]
    with notes.unnoticed("after the rotation"):
        pass


def test_the_ca_is_replaced(notes):
    old = notes.project.ca_file().read_text()
    notes.corrente("playbook", "ca_rotation")
    new = notes.project.ca_file().read_text()
    assert new != old and new.count("BEGIN CERTIFICATE") == 1
    with notes.unnoticed("after the new CA"):
        assert notes.project.play().changed() == {}
