# SPDX-License-Identifier: GPL-3.0-or-later
"""`status` after the return of a host that has missed a change of platform_people."""

import json

import jinja2
import pytest
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.filter._status_report import status_report
from ansible_collections.novacorrente.platform.plugins.module_utils._host import access
from corrente import health
from corrente.layout import Layout
from corrente.project import Project

ANA = {"name": "ana", "role": "admin", "keys": ["ssh-ed25519 A ana"]}
BEN = {"name": "ben", "role": "admin", "keys": ["ssh-ed25519 B ben", "ssh-ed25519 C laptop "]}
SUDOERS = REPOSITORY / "roles/host/templates/people/etc/sudoers.d/61-platform-people.j2"


def host_with(folder, people):
    """What a host answers that was last deployed with these people."""
    template = jinja2.Template(SUDOERS.read_text(), trim_blocks=True)
    files = {f"etc/ssh/people/{each['name']}": "\n".join(key.strip() for key in each["keys"]) for each in people}
    write_files(folder, {**files, "etc/sudoers.d/61-platform-people": template.render(__host_people=people, __host_sudo={})})
    return access.granted(folder)


@pytest.mark.parametrize(
    ("inventory", "deployed", "missed", "said"),
    [
        ([ANA], [ANA], [ANA, BEN], "ben still has access as admin"),
        ([], [], [BEN], "ben still has access as admin"),
        ([ANA, {**BEN, "state": "absent"}], [ANA], [ANA, BEN], "ben still has access as admin"),
        ([{**BEN, "role": "viewer"}], [{**BEN, "role": "viewer"}], [{**BEN, "role": "deployer"}], "ben still has the role deployer"),
        ([{**BEN, "keys": BEN["keys"][1:]}], [{**BEN, "keys": BEN["keys"][1:]}], [BEN], "ben still has a key that was removed"),
        ([ANA, BEN], [ANA, BEN], [ANA, BEN], ""),
        ([ANA, BEN], [ANA, BEN], [ANA], ""),
        ([BEN], [BEN], [{**BEN, "role": "viewer"}], ""),
        # A clone that is behind, or an edit that is not deployed yet.
        ([ANA], [ANA, BEN], [ANA, BEN], ""),
    ],
)
def test_status_names_the_access_that_a_returned_host_has_kept(tmp_path, monkeypatch, inventory, deployed, missed, said):
    seen = {name: host_with(tmp_path / name, people) for name, people in (("a", deployed), ("b", deployed), ("c", missed))}
    hosts = {"all": {"hosts": dict.fromkeys("abc"), "vars": {"platform_people": inventory}}}
    write_files(tmp_path, {"inventories/prod/hosts.yml": json.dumps(hosts)})
    monkeypatch.chdir(tmp_path)
    answers = {name: {"holder": None, "conditions": [], "switching": [], "people": seen[name]} for name in seen}
    faults = health.evaluate(Project(tmp_path, "prod"), Layout({}, {}), [], answers, "").problems
    full = status_report({}, {}, {}, reports=answers, people=dict.fromkeys(seen, inventory))
    assert (len(faults), full["ok"]) == (bool(said), not said)
    for text in [*faults, full["text"]] if said else ():
        assert f"c: {said}" in text and "deploy` removes" in text


def test_a_host_of_an_earlier_version_is_left_out(tmp_path):
    answers = {name: {"holder": None, "conditions": [], "switching": []} for name in "ab"}
    (tmp_path / "inventories").mkdir()
    answers["b"]["people"] = host_with(tmp_path, [ANA])
    assert health.evaluate(Project(tmp_path, "prod"), Layout({}, {}), [], answers, "").ok
