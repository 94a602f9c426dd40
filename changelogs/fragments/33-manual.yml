---
minor_changes:
  - docs - the manual has a runbook for each alert and common incident, a page for each playbook, an escalation procedure, a production checklist and training.
  - prometheus - the collection's alerts link to their runbooks in the annotation ``runbook_url``.
  - Some task and play names use standard words now. Update scripts that match them, such as with ``--start-at-task``.
