# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: postgresql_config
  short_description: The parameters of PostgreSQL and Patroni for a member of a given size
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Derives the memory and worker settings from the container's limits, and the replication settings from the number of members.
  options:
    _input:
      description: Parameters of PostgreSQL that replace the derived ones.
      type: dict
      required: true
    members:
      description: Number of members. With more than one, replication is synchronous.
      type: int
      required: true
    memory:
      description: Memory limit of the server, such as V(1g).
      type: str
      required: true
    cpus:
      description: CPU limit of the server.
      type: float
      required: true
    connections:
      description: Most connections to the server.
      type: int
      required: true
    wal_limit:
      description: Most write-ahead log that is kept for replicas and backups, such as V(4g).
      type: str
      required: true
    ttl:
      description: Seconds after which a silent primary is replaced.
      type: int
      required: true
    backed_up:
      description: Whether a replication slot keeps the write-ahead log for the backup host.
      type: bool
      required: true
    extensions:
      description: The value of C(postgresql_extensions), whose libraries are preloaded.
      type: list
      elements: dict
    locked:
      description: The value of C(registry_locked), which has the extensions of the image.
      type: dict

EXAMPLES: |
  - name: Show the parameters of a member with 8 GiB
    ansible.builtin.debug:
      msg: "{{ {} | novacorrente.platform.postgresql_config(members=3, memory='8g', cpus=4, connections=200, wal_limit='4g', ttl=20, backed_up=true) }}"

RETURN:
  _value:
    description: C(local) has the parameters of a member. C(shared) is the configuration that Patroni stores in etcd.
    type: dict
