---
minor_changes:
  - >-
    backup - a whole PostgreSQL cluster is restored physically, which restarts all members once. Replaced data stay until the next backup has succeeded,
    and free space is checked first. The backup host now also connects to the members' ports 8008 and 5433.
  - backup - ``restore_accept_damage`` restores data in which the check has found damage.
bugfixes:
  - backup - PostgreSQL's log is collected all the time. A long base backup or restore could exceed the slot's limit and leave a gap.
  - backup - a drill could pass although the restore of PostgreSQL failed, after an interrupted restore or with a function in a CHECK constraint.
  - backup - one damaged index no longer stops every restore of PostgreSQL.
  - backup - PostgreSQL is no longer backed up from a replaced primary, and the log of a reverted machine is no longer joined to its former one.
