---
breaking_changes:
  - >-
    site - a release whose recovery point cannot be made stops before its migration and before its new image starts.
    It used to warn and go on. Before you upgrade, check that ``corrente backups --now`` succeeds. To go on without a
    point, use ``corrente deploy --skip-recovery-point``, or ``-e recovery_point_skip=true`` for a playbook.
  - >-
    site - an application that the inventory no longer has is removed only after a question on the terminal. A script
    needs ``corrente deploy --remove NAME``, and a playbook ``-e remove_apps=NAME``. For the workflows of CI and AWX,
    set ``remove_apps`` in the inventory in the same commit. Run ``awx.yml`` again to get both new questions in the surveys.
  - >-
    rollout - ``rollout_recovery_point_seconds`` is four hours by default, and the rollout stops when it has passed.
    If your inventory sets a short time, remove that line. ``0`` still turns recovery points off.
minor_changes:
  - rollout - a slow recovery point reports what it is doing every 15 seconds.
bugfixes:
  - rollout - a recovery point was reported as made although no repository had taken its copy of Redis, Neo4j, a bucket or a volume.
