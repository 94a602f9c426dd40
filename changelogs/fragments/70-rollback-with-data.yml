---
minor_changes:
  - rollouts - an application with data gets a recovery point before ``before_deploy`` or another image.
    ``rollout_recovery_point_seconds`` limits the wait.
  - rollbacks - ``corrente rollback --with-data`` and ``rollback_with_data.yml`` return to that point, and keep later writes.
  - rollbacks - a plain rollback warns if any release test of the running image found it unsafe.
