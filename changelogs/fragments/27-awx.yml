---
minor_changes:
  - "``playbooks/awx.yml`` creates the platform's objects in AWX: execution environment, project, inventories, credentials, job templates with surveys,
    schedules, notifications, users, and a workflow from staging to production. Only this playbook needs the collection awx.awx."
  - "``playbooks/drift.yml`` fails if a member does not run what the inventory asks for."
  - "``playbooks/rollback.yml -e rollback_failed_only=true`` rolls back only if a failed rollout left a member on a release that has not passed its final gate."
