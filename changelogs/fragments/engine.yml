---
breaking_changes:
  - >-
    release - the result no longer has ``drains``, ``undrains``, ``trials``, ``migrates`` and ``settles``, which said
    whether a role has these task files. No rollout read them. Remove them from your own tasks, if those read them.
  - >-
    state lookup - it gives only ``pki``, ``reports`` and ``verified_backup``. Its other terms served the collection's
    own playbooks, and are private.
  - >-
    rollout_members and rollout_plan filters - they no longer take entries of the lookup ``catalog``, which is private.
    Give ``rollout_members`` the names of groups, and call ``rollout_plan`` without ``catalog``.
