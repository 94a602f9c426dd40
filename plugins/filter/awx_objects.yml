# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: awx_objects
  short_description: Work out the objects that the role awx creates
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Checks the settings of the role C(novacorrente.platform.awx), and turns them into arguments for the modules of awx.awx. Does not contact AWX.
  positional: templates, questions
  options:
    _input:
      description: The role's variables by name, after Ansible has checked them against its argument specs, and C(remote_user).
      type: dict
      required: true
    templates:
      description: The job templates by name, as in the role's C(vars/main.yml).
      type: dict
      required: true
    questions:
      description: The questions of their surveys by variable, as in the same file.
      type: dict
      required: true
    stored:
      description: What AWX has answered to the C(queries) of an earlier result. Job templates keep credentials from there.
      type: list
      elements: dict
      default: []
      version_added: 0.3.0
    checks:
      description: Whether the project's inventories are checked too, which adds C(problems) and C(warnings).
      type: bool
      default: false
      version_added: 0.6.0

EXAMPLES: |
  - name: Show what is wrong with the settings
    ansible.builtin.debug:
      msg: "{{ (settings | novacorrente.platform.awx_objects(templates, questions)).problems }}"

RETURN:
  _value:
    description:
      - C(problems) has a sentence for each setting that cannot work.
      - Without problems there is also the C(url) of AWX, and a list for each kind of object. C(credentials) and C(notifications) hold secrets.
    type: dict
    sample: {problems: ["awx_environments is empty; it has to have at least one environment."]}
