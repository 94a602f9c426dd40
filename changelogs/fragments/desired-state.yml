---
major_changes:
  - One record says what each application should run. Deployments, rollbacks, restores, the healer and ``status`` compare
    the hosts with it. A run that leaves two releases, a stopped member or a hold fails, and prints the command that helps.
minor_changes:
  - A deployment rebuilds the graph on a host that was off during a restore.
  - A deployment from another clone or from a job is refused if it would bring back a release that was rolled back.
    ``--overwrite`` allows it.
  - A failed migration says that the data may have changed, and names the command that returns them.
  - A restore or rollback with data that is repeated after its data are in place only starts the applications, and opens
    the site.
bugfixes:
  - A host that catches up makes no recovery point, so a rollback with data returns all members to one release.
  - A rollback with data empties the graph before it starts the appliers. It could keep the site closed.
  - A rollback with data returns to before the first attempt at a release, also if a later attempt had other code.
  - A rollback stops a member that lacks the older release. It kept the withdrawn one.
  - A host that was lost during a restore ends its maintenance page when it returns.
  - A job or worker that was moved off a host while that was off no longer runs there after its return.
  - The undo of a restore has the writes of the last second, and after an interruption those of the first attempt.
  - A restore of MongoDB ends while a member is down. Its index builds waited for that member, with the site closed.
