#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: files
short_description: Write all configuration files of a role in one execution
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Renders the tree C(templates/<tree>/) of the role on the controller, ships it as one payload, and writes what differs to the same
    paths under C(/) on the host. C(templates/files/etc/x.conf.j2) becomes C(/etc/x.conf); a file without the suffix C(.j2) is
    taken as it is; a template that renders to nothing is left out.
  - Each file is written beside its place, checked, synced and renamed. What must follow a change (a reload) belongs to O(reactions); it
    is remembered on disk before the first write, so that a run that was killed in between does it the next time.
  - The content of files that others may not read never appears in a diff or a result.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is written and no reaction runs; validation commands are skipped too.
  diff_mode:
    support: full
    description: Files with a mode that gives no read permission to others are shown as secret.
  idempotent:
    support: full
    description: Nothing is written and no reaction runs where the files are as wanted.
options:
  tree: &tree
    description: Directory under the role's C(templates/) that is rendered.
    type: str
    default: files
  name: &name
    description: Name under which pending reactions are kept on the host. The role's name by default.
    type: str
  owner: &owner
    description: Owner of the files, a name or a number.
    type: str
    default: root
  group: &group
    description: Group of the files, a name or a number.
    type: str
    default: root
  mode: &mode
    description: Mode of the files in octal, as a string.
    type: str
    default: "0644"
  modes: &modes
    description: Modes of single files, by path relative to the tree.
    type: dict
    default: {}
  extra_files: &extra_files
    description: Files that are stored elsewhere on the controller, at most 8 MiB each.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path relative to C(/) on the host.
        type: str
        required: true
      src:
        description: Path on the controller.
        type: str
        required: true
  files_from: &files_from
    description: Name of a variable that has further files, as a dictionary of paths relative to C(/) and contents.
    type: str
    version_added: 0.3.0
  program: &program
    description: A program of this collection that is installed with the files. Only for the collection's own roles.
    type: str
  absent: &absent
    description: Absolute paths of files that must not exist.
    type: list
    elements: str
    default: []
  directories: &directories
    description: Directories that must exist.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Absolute path.
        type: str
        required: true
      mode:
        description: Octal mode, as a string.
        type: str
        default: "0755"
      owner:
        description: Owner, a name, C(uid) or C(uid:gid).
        type: str
        default: root
  validate: &validate
    description:
      - Commands that check a file before it takes its place, by path relative to the tree. Each is a list of arguments in which
        C(%s) stands for the temporary file.
    type: dict
    default: {}
  reactions: &reactions
    description: What must run after a file changed, each at most once.
    type: list
    elements: dict
    default: []
    suboptions:
      paths:
        description: Regular expressions for absolute paths; one that matches a changed path starts the reaction.
        type: list
        elements: str
        required: true
      command:
        description: The command as a list of arguments.
        type: list
        elements: str
        required: true
      holds:
        description:
          - A command that succeeds as long as what the reaction brings about is there, such as a rule set in the kernel.
          - Where it fails, the reaction runs though no path changed. It must change nothing itself, as check mode runs it too.
        type: list
        elements: str
  request: &request
    description: Set by the action plugin. A digest of all arguments, by which a later run knows that it asks for the same.
    type: str
    version_added: 0.3.0
  payload: &payload
    description: The rendered files. Made by the action plugin; not to be given by a user.
    type: str
  before:
    description: Trees that are written first, in the same execution. Each has the other options of this module.
    type: list
    elements: dict
    default: []
    version_added: 0.5.0
    suboptions:
      tree: *tree
      name: *name
      owner: *owner
      group: *group
      mode: *mode
      modes: *modes
      extra_files: *extra_files
      files_from: *files_from
      program: *program
      absent: *absent
      directories: *directories
      validate: *validate
      reactions: *reactions
      request: *request
      payload: *payload
"""

EXAMPLES = r"""
- name: Write the host's configuration
  novacorrente.platform.files:
    modes:
      root/.docker/config.json: "0600"
    validate:
      etc/ssh/sshd_config.d/50-platform.conf: [sshd, -t, -f, "%s"]
    reactions:
      - paths: [^/etc/sysctl\.d/]
        command: [sysctl, --system]
  register: host_files
"""

RETURN = r"""
changed_paths:
  description: Absolute paths of files and directories that were, or in check mode would be, written or removed.
  returned: always
  type: list
  elements: str
  sample: [/etc/sysctl.d/60-platform.conf]
reactions:
  description: Commands that ran, or in check mode would run.
  returned: always
  type: list
  elements: str
  sample: [sysctl --system]
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import (
    TreeError,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._host.files import write_trees


def main() -> t.NoReturn:
    tree: dict[str, t.Any] = {
        "name": {"type": "str"},
        "owner": {"type": "str", "default": "root"},
        "group": {"type": "str", "default": "root"},
        "absent": {"type": "list", "elements": "str", "default": []},
        "directories": {
            "type": "list",
            "elements": "dict",
            "default": [],
            "options": {
                "path": {"type": "str", "required": True},
                "mode": {"type": "str", "default": "0755"},
                "owner": {"type": "str", "default": "root"},
            },
        },
        "validate": {"type": "dict", "default": {}},
        "reactions": {
            "type": "list",
            "elements": "dict",
            "default": [],
            "options": {
                "paths": {"type": "list", "elements": "str", "required": True},
                "command": {"type": "list", "elements": "str", "required": True},
                "holds": {"type": "list", "elements": "str"},
            },
        },
        "payload": {"type": "str", "no_log": True},
        "request": {"type": "str", "no_log": True},
        # The action plugin's own, resolved on the controller.
        "tree": {"type": "str", "default": "files"},
        "mode": {"type": "str", "default": "0644"},
        "modes": {"type": "dict", "default": {}},
        "files_from": {"type": "str"},
        "program": {"type": "str"},
        "extra_files": {
            "type": "list",
            "elements": "dict",
            "default": [],
            "options": {"path": {"type": "str", "required": True}, "src": {"type": "str", "required": True}},
        },
    }
    before = {"type": "list", "elements": "dict", "default": []}
    module = MaskingModule(argument_spec={**tree, "before": {**before, "options": tree}}, supports_check_mode=True)
    try:
        result = write_trees(module)
    except (TreeError, OSError) as exc:
        module.fail_json(msg=str(exc))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
