---
breaking_changes:
  - >-
    ``corrente status``, ``status --full``, ``status.yml`` and ``corrente doctor`` share one verdict, and fail for a
    backup that fails or is overdue, a failed drill, a certificate that cannot be renewed, and a host that does not
    answer. Run the command that they print. ``status --full --json`` lists all faults under ``problems``, and no longer
    under ``warnings``. Everyone who runs ``corrente status`` needs this version once the hosts have it.
  - >-
    A drill fails if a web application does not work on the restored data. If its copy needs a secret or an outside
    service, name that under ``copies``, or set ``copies.drill`` to ``false``. The report says "was not checked" if the
    copy could not be started.
bugfixes:
  - >-
    ``corrente backups`` says within seconds that a repository does not answer. It waited for two minutes, and then
    blamed SSH.
  - A failed backup is shown as a sentence instead of restic's JSON, and is forgotten once a newer backup has succeeded.
  - >-
    A restore accepts the time that a command has printed for a backup. If that time lacked the fraction of its second,
    it was refused, or chose the snapshot before.
