# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod passes validation with thirteen hosts, and with a cluster. No host is asked."""

import json

import pytest
from owner_system import IMAGES, SECRETS, copy_with_answers, kubernetes_file
from plays import run_playbook, write_files

from inventories import found


@pytest.mark.parametrize(("hosts", "files"), [("thirteen-hosts.yml", {}), ("", kubernetes_file())])
def test_there_is_no_error(tmp_path, hosts, files):
    path = copy_with_answers(tmp_path, "prod", hosts)
    write_files(path, {"group_vars/all/made.yml": {"platform_images": IMAGES}, **files})
    given = json.dumps({"validate_online": False, **SECRETS})
    write_files(tmp_path, {"hosts.json": {}})
    code, shown = run_playbook(tmp_path, "playbooks/validate.yml", "-i", path, "-e", given)
    assert code == 0 and "Validation: 0 errors" in shown, shown
    assert not found(shown) & {"VARIABLE_UNKNOWN", "GROUP_UNUSED", "NEO4J_SINGLE"}, shown
