---
minor_changes:
  - >-
    platform - ``platform_light_idle`` lowers what an idle host uses. ``init`` sets it for one host. Setting it in an
    existing project restarts the edge, PostgreSQL and Redis once.
  - corrente - ``logs`` hides the platform's own checks that passed. ``--checks`` and ``--grep`` show them.
  - backup - the timers no longer compile their program at each run, and collecting WAL takes one process less.
  - preflight - ``ports.units`` names the systemd units whose processes may hold a port.
