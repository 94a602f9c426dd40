---
minor_changes:
  - docs - the manual has a runbook for each alert and common incident, a page for each playbook, an escalation procedure, a production checklist and training.
  - prometheus - the collection's alerts link to their runbooks in the annotation ``runbook_url``.
  - "``playbooks/remove_host.yml`` takes a host out, ``playbooks/stop.yml`` stops tiers, and ``playbooks/rebuild.yml`` restores a cluster that lost its quorum."
  - "``rollback.yml`` names the images that it returns to, and ``status.yml`` shows an image's tag. ``make push`` copies an image into the lab's registry."
  - Task names and messages use standard words, such as ``healthy`` in the text of ``status.yml``. Update scripts that match them. Codes and keys stay.
