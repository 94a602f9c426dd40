---
minor_changes:
  - >-
    lab - ``make demo`` runs the example on three hosts, in ``inventories/demo``, and ends with a release under load.
    ``make demo HOSTS=9`` starts the nine hosts of ``inventories/lab``, as does ``make demo EXAMPLE=apps`` or ``EXAMPLE=roles``.
    The hosts' image has changed, so the next run replaces existing lab hosts and their data.
  - >-
    lab - ``make test`` deploys, releases, rolls back and restores an application under writes.
    ``make test-all`` runs in parts, continues after an interruption, and writes ``tests/output/test-all.md``.
