---
breaking_changes:
  - >-
    release - the result no longer has ``drains``, ``undrains``, ``trials``, ``migrates`` and ``settles``, which said
    whether a role has these task files. No rollout read them. Remove them from your own tasks, if those read them.
