---
minor_changes:
  - rollout - one play updates all tiers, including applications and tiers from outside the collection. The lookup C(rollout) tells how the run has gone.
  - rollout - a gate's codes and subjects decide on a rollback, and no longer the text of its message. Messages say "rolled back" instead of "taken back".
  - release - returns C(serving).
  - playbooks - those that are only imported have moved to C(playbooks/internal).
bugfixes:
  - playbooks - C(site.yml), C(certificates.yml), C(maintenance.yml) and C(status.yml) refuse C(-e tier=...), with which they ran one tier's role on all hosts.
