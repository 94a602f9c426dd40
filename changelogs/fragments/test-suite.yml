---
minor_changes:
  - >-
    tests - ``make test-all`` runs on two shared platforms, in two lanes. ``make test-rare`` has the long and seldom
    needed parts, and ``make test-changed`` those that a change touches. A skipped test fails its part unless it is
    listed in ``tests/skips.yml``.
bugfixes:
  - corrente deploy - the first release after a reboot no longer sets up the whole host again.
