---
minor_changes:
  - A command that fails is reported with its step, its host, its exit status and the end of its output.
  - corrente status, status.yml - fail if a host that was off still grants access that ``platform_people`` has lost. The
    deployment that skips the host warns of it.
bugfixes:
  - A run stops if the renewal of its lock is refused. After a sleep, it went on beside the run that had taken over.
  - corrente rollback - writes the image of a preset into the lock file, and names the variables of other values. It no
    longer calls a release old that it has kept.
  - corrente rollback - ends with status 0 if a release differs only because another version of the platform has made it.
  - corrente - the verbs that edit an entry name the variable to change for a preset, and ``import compose`` works on an
    inventory that has only presets. They blamed an ``apps.yml`` that did not exist.
  - corrente remove - ``--delete-data`` names a ``backup_directory`` that it does not delete.
  - neo4j_rebuild.yml - no longer fails if other members need a rebuild too, and names the command for each.
  - restore.yml - ``restore_only`` takes the present name of a renamed application for its volumes.
  - restore_drill.yml - says that a restore has ended the first drill, in place of an error about ``latest.md``.
  - A deployment notices a change of a file whose ``src`` begins with ``~``.
  - validate - the test of a new virtual address uses ``ansible_ssh_port``.
