# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: behind_load_balancer
  short_description: The firewall of an edge host behind an external load balancer
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - For the role C(host). Moves the rules of the virtual address to the host's own, opens the health port, and closes VRRP.
  positional: networks, proxy_protocol
  options:
    _input:
      description: The result of the filter P(novacorrente.platform.host_firewall#filter).
      type: dict
      required: true
    networks:
      description: The networks from which the load balancer connects. Without any, nothing changes.
      type: list
      elements: str
      required: true
    proxy_protocol:
      description: Whether the load balancer sends the PROXY protocol.
      type: bool
      required: true

EXAMPLES: |
  - name: Show the rules
    ansible.builtin.debug:
      msg: "{{ firewall | novacorrente.platform.behind_load_balancer(['192.0.2.0/28'], true) }}"

RETURN:
  _value:
    description: The firewall, in the form of the input.
    type: dict
