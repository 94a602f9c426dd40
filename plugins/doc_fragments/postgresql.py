# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the modules for PostgreSQL reach a cluster, see module_utils/_postgresql/cluster.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
requirements:
  - psycopg2 >= 2.8 (Python)
options:
  cluster:
    description: A cluster of the role C(postgresql). The module runs on one of its members.
    type: dict
    required: true
    suboptions:
      members:
        description: All members.
        type: list
        elements: dict
        required: true
        suboptions:
          name:
            description: Name of the host in the inventory.
            type: str
            required: true
          address:
            description: Address of its PostgreSQL server as C(host:port).
            type: str
            required: true
      ports:
        description: Ports of C(patroni), C(router), C(etcd), C(transaction_pooler) and C(session_pooler), where they are not the role's.
        type: dict
        default: {}
      login:
        description: The members' login.
        type: dict
        required: true
        suboptions:
          username:
            description: A superuser of PostgreSQL.
            type: str
            required: true
          password:
            description: Its password.
            type: str
            required: true
          control_password:
            description: Password of Patroni's API, the poolers' consoles and the routers.
            type: str
            required: true
      login_file:
        description: A JSON file with another login, which is tried where O(cluster.login) is refused. It may be missing.
        type: path
      tls_directory:
        description: Directory with C(ca.crt), and with the member's C(tls.crt) and C(private/tls.key), which etcd asks for.
        type: path
        required: true
"""
