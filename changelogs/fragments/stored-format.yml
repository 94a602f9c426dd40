---
minor_changes:
  - >-
    The first run under the lock stores the format on each host and in the project. A later version's format is refused
    before any change.
bugfixes:
  - >-
    A new clone of this repository writes the CA and the reports into ``inventories/prod/.platform/``, as other projects
    do. A clone that has ``pki/`` or ``reports/`` beside its hosts keeps them there. Change the paths in CI jobs that
    collect the reports of a new clone.
breaking_changes:
  - >-
    The program of an earlier version on the backup host no longer gets requests in its own form. To upgrade from 0.3.0
    or older, add ``--skip-recovery-point`` to the first deployment, and run ``backup_host.yml`` before a release test.
    A restore before that deployment may stop at its check, and then prints how to go on.
  - >-
    A release that corrente 0.5.0 or older starts after the upgrade is no longer added to the record of what should
    run. Upgrade all teammates together.
