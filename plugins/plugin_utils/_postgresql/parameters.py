# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parameters of PostgreSQL and Patroni that follow from a member's size. Pure.

Private to this collection.
"""

from __future__ import annotations

import math
import typing as t

MIB = 2**20
# The backup host collects the write-ahead log through it.
BACKUP_SLOT = "backup"
PRELOADED = "pg_stat_statements"
# Patroni takes these from etcd only, since all members must agree on them.
SHARED = ("max_locks_per_transaction", "max_prepared_transactions", "max_worker_processes", "max_wal_senders", "max_replication_slots", "wal_keep_size",
          "track_commit_timestamp")  # fmt: skip
FIXED = {
    "ssl": "on",
    "ssl_cert_file": "/live/tls/tls.crt",
    "ssl_key_file": "/live/tls/private/tls.key",
    "password_encryption": "scram-sha-256",
    "unix_socket_directories": "/tmp",
    "fsync": "on",
    "full_page_writes": "on",
    "synchronous_commit": "on",
}
# Parameters that a variable of the role sets, with its name.
BY_VARIABLE = {"max_connections": "postgresql_max_connections", "max_slot_wal_keep_size": "postgresql_wal_keep_limit"}
# What failover, replication and backups rely on.
RESERVED = frozenset({
    *FIXED, *BY_VARIABLE, "listen_addresses", "port", "cluster_name", "data_directory", "config_file", "hba_file", "ident_file", "hot_standby", "wal_level",
    "wal_log_hints", "synchronous_standby_names", "primary_conninfo", "primary_slot_name",
})  # fmt: skip


def sized(memory: int, cpus: float, connections: int) -> dict[str, t.Any]:
    """A quarter of the memory is for shared buffers, and another for one sort of each connection. The rest is for the page cache and for Patroni."""
    mib, cores = memory // MIB, math.ceil(cpus) or 4
    return {
        "shared_buffers": f"{mib // 4}MB",
        "effective_cache_size": f"{mib * 5 // 8}MB",
        "maintenance_work_mem": f"{min(2048, mib // 16)}MB",
        "work_mem": f"{min(256, max(2, mib // 4 // connections))}MB",
        "max_parallel_workers": cores,
        "max_parallel_workers_per_gather": min(4, cores // 2),
    }


def spelled(value: t.Any) -> t.Any:
    """YAML reads on and off as booleans."""
    return ("on" if value else "off") if isinstance(value, bool) else value


def config(
    parameters: t.Mapping[str, t.Any], members: int, memory: int, cpus: float, connections: int, wal_limit: int, ttl: int, backed_up: bool
) -> dict[str, t.Any]:
    """``local`` has a member's own parameters, and ``shared`` is Patroni's configuration in etcd. Sizes are in bytes."""
    given = {str(name).lower(): spelled(value) for name, value in parameters.items()}
    defaults = {
        **sized(memory, cpus, connections),
        "shared_preload_libraries": PRELOADED,
        "random_page_cost": 1.1,
        "wal_compression": "lz4",
        "log_lock_waits": "on",
        # Commits on a new primary wait until a replica follows it. By default a replica tries only every 5 s.
        "wal_retrieve_retry_interval": "250ms",
        # A client on a host that lost power would keep its locks for two hours.
        "tcp_keepalives_idle": 30,
        "tcp_keepalives_interval": 10,
        "tcp_keepalives_count": 3,
    }
    local = {name: value for name, value in {**defaults, **given}.items() if name not in SHARED}
    shared = {
        "ttl": ttl,
        "loop_wait": 2,
        # A primary that is cut off must step down before its lock expires. Beyond loop_wait and this timeout, Patroni takes up to 7 s to give up on
        # etcd and the other members. It gives each member of etcd a third of this timeout, which has to outlast an
        # election of up to 2 s (start_etcd.py): while a host is down, the failsafe mode cannot keep the primary.
        "retry_timeout": max(3, (ttl - 6) // 2),
        # A primary whose server has crashed is replaced, where its recovery would take longer than an election.
        "primary_start_timeout": ttl,
        # A commit waits for any one replica, so the restart of the other delays nothing. Without a replica nothing is acknowledged.
        "synchronous_mode": "quorum" if members > 1 else False,
        "synchronous_mode_strict": members > 1,
        # No limit: the quorum elects a replica that has every acknowledged commit. In a bulk load both replicas can
        # be further behind than the default of 1 MiB, and then neither would be promoted.
        "maximum_lag_on_failover": 2**50,
        # Without etcd the primary goes on for as long as it reaches all members.
        "failsafe_mode": True,
        "member_slots_ttl": "24h",
        "slots": {BACKUP_SLOT: {"type": "physical"}} if backed_up else {},
        "postgresql": {
            "use_pg_rewind": True,
            "remove_data_directory_on_rewind_failure": True,
            "parameters": {"max_connections": connections, **{name: value for name, value in given.items() if name in SHARED}},
        },
    }
    return {"local": {**local, **FIXED, "max_slot_wal_keep_size": f"{wal_limit // MIB}MB"}, "shared": shared}
