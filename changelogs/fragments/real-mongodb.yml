---
minor_changes:
  - lab - runs the real MongoDB, from conda-forge where the machine has C(micromamba), else the official image. Run C(make clean) once on a lab from before.
  - mongodb - a larger C(mongodb_oplog_mb) enlarges the oplog of members that have data. Before, it restarted them to no effect.
  - rollout_lock - the lock of a rollout that died on another controller, as an AWX job, is taken over after five minutes instead of four hours.
bugfixes:
  - backup - a new base of MongoDB failed where the last write was a rename, as it is right after a restore.
  - backup - a collection with a space in its name, or a very long one, made each restore and drill of MongoDB fail.
  - mongodb_gate - a member that refuses the login, as in an initial sync, is no longer called unreachable at every other look.
  - mongodb_settings - a user, role or index that no majority has confirmed is no longer reported as made.
  - mongodb_step_down - waits for a secondary that is between two sources, without which no majority would confirm writes.
  - mongodb_step_down - ends up to ten seconds sooner, as it asks the members who leads and no longer waits for their next hello.
