# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: size_in_bytes
  short_description: Read a size
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Accepts C(512m), C(512MB), C(512Mi), C(512MiB) and C(1.5G). All units are powers of 1024, and a bare number is bytes.
  options:
    _input:
      description: The size.
      type: raw
      required: true
    otherwise:
      description: The result where the input is no size. Without it that is an error.
      type: int

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ '2Gi' | novacorrente.platform.size_in_bytes }}"

RETURN:
  _value:
    description: The number of bytes.
    type: int
