# SPDX-License-Identifier: GPL-3.0-or-later
"""A name decides whose secret it is."""

import dataclasses
import re
import types

import pytest
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import rotation
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import secret_owners
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from corrente.errors import Failure
from corrente.secret_names import Names

NAMES = Names(secret_owners.platform_variables({}), secret_owners.reserved_secrets())


def test_each_name_in_the_tables_of_the_roles_is_the_platforms():
    tables = "".join(page.read_text() for page in REPOSITORY.glob("roles/*/README.md"))
    documented = set(re.findall(r"(?m)^\| `([a-z]\w+)` \| (?:str|raw) \|", tables))
    assert {"backup_s3_access_key", "awx_token", "platform_alert_smtp_password"} <= documented
    assert [name for name in {*documented, *rotation.KNOWN, *rotation.REFUSED} if not NAMES.is_for_inventory(name)] == []


@pytest.mark.parametrize(
    ("name", "known", "is_for_inventory"),
    [
        ("vault_team_chat_url", {}, True),
        ("ansible_become_password", {}, True),
        ("mail_login", {"referenced": ["mail_login"]}, True),
        ("OLD", {"stored": ["OLD"]}, True),
        ("backup_s3_access_key", {"of_application": ["backup_s3_access_key"]}, True),
        ("SECRET_KEY", {}, False),
        ("API_SECRET_KEY", {}, False),
        ("VAULT_TOKEN", {}, False),
        ("_APP_KEY", {}, False),
        ("ConnectionStrings__Default", {}, False),
        ("stripe_key", {"of_application": ["stripe_key"]}, False),
        ("NEO4J_PASSWORD", {"of_application": ["NEO4J_PASSWORD"]}, False),
    ],
)
def test_whose_secret_it_is(name, known, is_for_inventory):
    assert dataclasses.replace(NAMES, **known).is_for_inventory(name) == is_for_inventory


@pytest.mark.parametrize(
    ("name", "advice"),
    [
        ("backup_s3_acces_key", "Did you mean backup_s3_access_key"),
        ("BACKUP_S3_ACCESS_KEY", "For the platform, write backup_s3_access_key"),
        ("Backup_s3_secret_key", "For the platform, write backup_s3_secret_key"),
        ("stripe_key", "add --app"),
    ],
)
def test_a_name_that_does_not_tell_is_refused(name, advice):
    with pytest.raises(Failure, match=advice):
        NAMES.is_for_inventory(name)


def test_validation_names_an_application_that_has_a_secret_of_the_platform():
    entries = {
        "web": {"secrets": {"backup_s3_access_key": "hush", "api_secret_key": "a", "KEY": "b"}},
        "job": {"secrets": "{{ a }}"},
        "odd": 1,
    }
    findings = Findings()
    secret_owners.check_secret_owners(findings, types.SimpleNamespace(own_applications=lambda: entries))
    (finding,) = findings.sorted()
    assert (finding.code, finding.variable) == ("SECRET_MISPLACED", "platform_apps.web.secrets.backup_s3_access_key")
    assert "`corrente secrets unset backup_s3_access_key --app web`" in finding.fix and "hush" not in str(finding)
