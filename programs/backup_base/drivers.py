# SPDX-License-Identifier: GPL-3.0-or-later
"""What a driver, the module of one kind of store, offers to backups and restores.

Every driver has REPLAYS, REACHED, clock, collect, tidy, check, revive and staged:

    staged(config, ca_file, home, revived, login, only)    a context manager. While the platform serves, it refuses what
        the store would, and puts the data beside the live ones. It gives the function that exchanges them.

One that REPLAYS also has these two. Its `revive` stops at the "position" of its `config`, if that is not empty.

    marking(config, ca_file)        a context manager, whose function returns the present: a second that the backups
                                    have to reach, and the position in the log
    pass_second(config, ca_file)    returns once the log has begun a new second

These are optional:

    enter(config, ca_file, number, entry, oldest)          write the ledger's entry; those below `oldest` may go
    dry_run(scratch, config, ca_file, home, revived)       in a drill: a restore that leaves the platform as it is
    after_backup(config, ca_file, manifest)                a backup has succeeded, so data that a restore has replaced before it may go
    collect_rest(config, ca_file, home, previous)          the last manifest of a log that cannot be continued, or None
    leave_set(home)                                        another backup host's snapshot is about to replace the set
    names_of(manifest)                                     the buckets or volumes of a backup, if it may lack some
    ONE_AT_A_TIME = True                                   `only` is one name
    BACKS_UP_DURING_RESTORE = True                         no backup can see half an exchange, so the set is not locked
    CONTINUES_FROM_SNAPSHOT = True                         another backup host's newer snapshot replaces this host's set
    STREAMS = True                                         a standby that hands back stores its log by one more backup
    MAY_HAVE_NO_BACKUP = True                              a disaster recovery goes on if no repository has a backup of it
    MERGES = True                                          a restore leaves keys alone that the backup does not have
    STAYS_AS_FILES = True                                  a restore beside the platform leaves a directory, and no server

The exchange and `dry_run` may return notes for the report. The `config` of `staged` also has "recovery", which is true
in a disaster recovery, and "lock", the path of the set's lock. Before the exchange it gets "saved_until": later writes
are in no safety copy. With "exact", `only` names whole databases. With "removes", what the backup lacks is removed from
the parts that `only` names.

The `config` of `collect` may have a "cut" (meeting.py), and "parts": no others need to be up to date.
Its "taken_over" is the end of a newer backup by another backup host, or 0. With "spares_hosts", which `dry_run` gets
too, a host that is off is a note and no failure.
"""

from __future__ import annotations

import typing as t


def optional(driver: object, name: str, *arguments: object) -> t.Any:
    """Call the function if the driver has it."""
    function = getattr(driver, name, None)
    return function(*arguments) if function else None


def is_selected(part: str, only: str) -> bool:
    """Whether restore_only includes a part: a database, `database.collection`, a bucket or a volume."""
    names = names_in(only)
    return not names or any(part == name or part.startswith((f"{name}.", f"{name}/")) for name in names)


def names_in(only: str) -> list[str]:
    names = [name.strip() for name in only.split(",")]
    return list(dict.fromkeys(filter(None, names)))
