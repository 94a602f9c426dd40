---
breaking_changes:
  - >-
    The result of the module ``release`` no longer has ``drains``, ``undrains``, ``trials``, ``migrates`` and
    ``settles``. Remove them from your own tasks.
  - >-
    The lookup ``state`` gives only ``pki``, ``reports`` and ``verified_backup``.
  - >-
    The lookup ``catalog`` is private. Give ``rollout_members`` the names of groups, and call ``rollout_plan`` without
    ``catalog``.
