---
minor_changes:
  - rollout - each step is a task that names its tier and host, such as ``web on app1`` and ``switch``. An application's steps take one task each.
  - rollout - a release that cannot be recorded as last known good is reported at the end of the run, after the lock is released.
