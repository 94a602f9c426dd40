---
release_summary: >-
  Dangerous settings are refused, and a release is rolled back if its visitors get something worse. Read
  ``docs/guides/upgrade.md`` before you upgrade.
major_changes:
  - >-
    A release is rolled back for pages that turn to 4xx, dead redirects, and lost scripts or styles. Common pages are
    requested before a visitor reaches it.
  - >-
    Daily work is quicker. An unchanged image is no release, independent applications are updated at the same time, a
    rollback waits only for readiness, and the maintenance page is a switch. A new application or host name needs no
    run of the roles. After a restore, the site opens before workers and jobs start.
minor_changes:
  - >-
    Files that an application writes outside its volumes are kept for 14 days, and move into a volume that you add.
  - >-
    An entry with ``extends`` takes the image, variables and data services of another. A job can have a ``time_zone``.
  - >-
    ``corrente env set`` and ``env unset`` edit variables, ``run JOB`` runs a job now, and ``import compose`` merges
    several files.
  - >-
    Public certificates are renewed when their issuer advises it (ARI), or with a third of their lifetime left.
  - >-
    The controller can have Python 3.15, with ``ansible-core>=2.22,<2.23`` in the project's
    ``tools/requirements.txt``.
breaking_changes:
  - >-
    Settings that give a wrong result are errors instead of warnings. So are a public application's placeholder keys
    and debuggers. Run ``corrente doctor``, which prints each fix. Rollbacks and restores are not refused.
  - >-
    Unrelated applications that use Redis or Neo4j must set ``channels`` or ``graph`` in ``uses``.
  - >-
    A release that removes a common page is rolled back. Add the ``changed_pages`` line that it prints. List paths
    that a rollout must not request in ``test_release.exclude``.
  - >-
    A release stops if its recovery point cannot be made. Fix the backups, or give ``--skip-recovery-point``. Remove a
    short ``rollout_recovery_point_seconds``.
  - >-
    Previews include an application's frontends, so scripts read ``urls`` in place of ``url``. Remove previews with
    ``--`` in their names before you upgrade.
  - >-
    A store or volume with known data no longer starts empty. Run the printed recovery, or give ``--leave-data``.
  - >-
    Removing an application needs a confirmation, ``--remove NAME`` or ``remove_apps``. To move one from the edge to
    a Gateway under its own name, accept ``KUBERNETES_LEAVES_EDGE``.
  - >-
    Deleting the entry of a database or MinIO user removes that user, and keeps its data.
    ``awx.yml`` deletes only the users of its own
    inventory.
  - >-
    ``status`` and ``doctor`` fail for a failed or overdue backup, a failed drill, a certificate that cannot be
    renewed, and a host that is off. Run the command that they print. Their JSON has these under ``problems``.
  - >-
    A drill fails if a web application fails on the restored data. Name what its copy needs in ``copies``.
  - >-
    CI jobs are refused if they lack a newer deployed commit, or deployed changes that were not committed. Push those
    changes. The playbook ``certificates`` and AWX's ``update`` need an inventory that is deployed.
  - >-
    Builds leave out ``.env`` files, dumps and keys that Git ignores. Copy them by name if needed. A checkout without
    its LFS files or submodules is refused.
  - >-
    Buckets that the inventory does not name are backed up and restored. To leave one out, list it in
    ``minio_buckets`` and not in ``backup_buckets``.
  - >-
    PostgreSQL's backups fail while it has a custom tablespace, since they could not be restored. Move its contents to
    ``pg_default``, and drop it.
  - >-
    ``db import`` stops the database's applications, shows the maintenance page, and starts them afterwards.
  - >-
    ``env import`` encrypts all values that are not plainly harmless, unless ``--plain`` names them. It expands
    ``$NAME``, so put literal values into single quotes.
  - >-
    ``import compose`` builds no images, and keeps one container of a service unless it has visitors and no volume.
  - >-
    Each new project and environment gets its own vault password. Scripts that need a fixed path set
    ``PLATFORM_VAULT_PASSWORD_FILE``. To separate existing ones, run ``ansible-vault rekey
    --new-vault-password-file``, and name that file in ``tools/vault-password``.
  - >-
    ``corrente maintenance`` no longer applies other changes of the inventory. Run ``corrente deploy`` for those.
  - >-
    A ``before_deploy`` command does not run for a commit that leaves its image as it is. Applications with the same
    ``order`` change together, so give a higher one to an application that has to wait for another.
removed_features:
  - >-
    The options ``rollback_tier``, ``backup_tier`` and ``stop_tier``. Give ``tier``, update the project's workflows, and
    run ``awx.yml``.
  - >-
    ``host_operators``, ``platform_alert_url``, a finding's key ``mend``, and the link ``apps``. Use
    ``platform_people``, a channel with ``rollouts: true``, ``fix``, and ``examples/pipeline/source``.
  - >-
    The application names ``logsearch``, ``tracestore`` and ``volume_backup``. Run ``corrente rename`` before you
    upgrade.
  - >-
    The module ``alert_mail``, the lookup ``fast_path``, and the filters ``app_leftovers``, ``option_problems`` and
    ``rollback_set``. ``ansible.posix`` is no longer installed with the collection.
  - >-
    Only the plugins in ``docs/reference/public.md`` keep their names. These others are private or gone, and no guide
    used them: the modules ``address_test``, ``alert_silence``, ``alert_test``, ``app_command``, ``app_copy``,
    ``ca_rotation``, ``certificate_renewal``, ``cleanup``, ``container_test``, ``converged``, ``desired_state``,
    ``diagnostics``, ``edge_exclusions``, ``former_address``, ``host_*``, ``image_*``, ``journal``,
    ``kubernetes_release``, ``lab_hosts``, ``leaf_certificates``, ``make_missing``, ``minio_drive``, ``packages``,
    ``postgresql_image``, ``postgresql_upgrade``, ``preflight``, ``private_ca``, ``probe_program``, ``project``,
    ``recovery_point``, ``registry_images``, ``release_images``, ``removal``, ``restore_run``, ``rollout_*``,
    ``secret_rotation``, ``state``, ``state_copy``, ``status``, ``tls_issuer``, ``validate`` and ``vault_file``; the
    callback ``executions``; all other filters and lookups; and the terms of ``hosts`` but ``registry``. Run the
    playbook that does the task.
  - >-
    ansible-core 2.21.0 to 2.21.5, which mix up the facts of hosts. Install 2.21.6 or newer. ``neo4j_gate`` with
    ``outbox`` needs pymongo 4.13.
security_fixes:
  - >-
    Builds could put ignored ``.env`` files, dumps and keys into images. Run ``corrente deploy --rebuild``.
  - >-
    ``env import`` and ``import compose`` left some secrets as plain text, and kept placeholders and passwords from
    Git. Check earlier imports, and change those secrets.
  - >-
    The edge hides ``metrics`` and ``hidden`` routes in all spellings, such as ``/METRICS`` and ``/metrics;a``.
    For such an application, a path with the segment ``..`` gets 404.
  - >-
    Excluding the rule 949110 turned off all blocking by the Core Rule Set, and is refused. Exclude the rules that
    ``corrente blocked`` names.
  - >-
    A hashed file of another release was sent to visitors whom the application refused.
  - >-
    With ansible-core 2.21, a failed rollout could show the output of a command with ``no_log``.
bugfixes:
  - >-
    An empty Redis queue could start while the server with the data was stopped, and erase that data.
  - >-
    A clock that stayed ahead made pruning delete the older snapshots after two days.
  - >-
    A recovery point was reported as made although no repository had it.
  - >-
    Writes during ``db import`` were lost, also for its undo.
  - >-
    A restore of MongoDB to a time after a rename or ``$out`` lost indexes, or left empty collections. Existing
    backups now restore correctly.
  - >-
    A restore of one database left TimescaleDB's hypertables unable to take rows. Changed tags of S3 objects were not
    backed up.
  - >-
    ``remove --delete-data`` deleted your own files in ``/etc/platform-*`` and ``/usr/local``.
  - >-
    A shorter ``tls_leaf_days`` or ``tls_reserve_days`` restarted all members of Neo4j at once.
  - >-
    A ``singleton`` job did not run after a move to another host.
