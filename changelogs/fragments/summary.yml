---
release_summary: >-
  One record says what should run, so a deployment, rollback or restore ends in a known state after any history. All
  stores of an application return to one moment, and rollouts on several hosts take less than half the time. Stored data
  get format 6. Read ``docs/guides/upgrade.md`` before you upgrade.
