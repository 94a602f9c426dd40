# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: postgresql_preload
  short_description: Add the libraries of extensions to the parameters of PostgreSQL
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Appends to C(shared_preload_libraries) what the project's extensions need.
  options:
    _input:
      description: The value of C(postgresql_parameters).
      type: dict
      required: true
    extensions:
      description: The value of C(postgresql_extensions).
      type: list
      elements: dict
      required: true
    locked:
      description: The value of C(registry_locked).
      type: dict
      required: true

EXAMPLES: |
  - name: Show the libraries that the members load
    ansible.builtin.debug:
      msg: "{{ {} | novacorrente.platform.postgresql_preload(extensions=[], locked=registry_locked) }}"

RETURN:
  _value:
    description: The parameters, with C(shared_preload_libraries).
    type: dict
