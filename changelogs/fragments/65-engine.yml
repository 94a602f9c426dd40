---
minor_changes:
  - >-
    corrente - ``deploy`` and ``rollback`` release applications over one SSH session for each host, without starting
    Ansible, if nothing else has changed. Such a run does not compare database users and buckets with the servers;
    ``deploy --full`` does.
  - >-
    corrente - a release ends with the version, the URL and the failed requests. A failure ends with the application's
    last log lines and what runs now. Builds and transfers show their progress.
  - >-
    applications - equal builds are built once, and only new layers are compressed and pushed. A change of ``replicas``
    alone runs no ``before_deploy`` and no canary.
  - >-
    canary - it ends after 10 seconds if no visitor has come by then, and the last hour had fewer visits than
    ``platform_canary_requests``. One visit in that hour made it last 30 seconds.
  - >-
    validation - accepted risks share one line of the report. They stay in ``findings``.
  - >-
    escrow.yml - a new playbook that only updates the escrow.
  - >-
    tier descriptors - ``offers.after_migration`` is a command for each member after an application's migration. The
    hook ``client_migrated`` keeps working. If it fails, the run now fails at its end, and the release goes on.
  - >-
    corrente - it keeps the collection's compiled templates in ``~/.cache/corrente/precompiled``.
bugfixes:
  - >-
    rollback - if it was interrupted during a switch, running it again led to the release that it was to remove.
  - >-
    rollback - after a run that had recorded its release on only some hosts, it left those hosts on that release.
  - >-
    rollback - after a killed run, it replaced a serving slot without a drain.
  - >-
    rollout - a failed release that had started beside the old one was stopped without a drain, unless it was the canary
    on one host. A failed undrain no longer rolls back a release that is live.
