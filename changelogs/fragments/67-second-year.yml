---
minor_changes:
  - corrente - ``move`` and ``move.yml`` take a one-host platform to another server while it serves.
  - corrente - ``recover`` builds a lost site from a clone, the vault's password and the bucket.
  - corrente - ``releases`` lists the history, and ``rollback --to`` (``rollback_to``) takes any of five kept releases.
  - corrente - ``deploy --wait`` and ``rollback --wait`` wait for the lock, which names its holder as Git does.
  - init - it asks for a chat for alerts (``init_alert_chat``), and the command checks your copy of the vault's password.
  - rollouts - they remove unused images and old reports, as does ``clean.yml``. ``registry_clean`` spares the registry.
  - monitoring - the critical alerts ``DiskExhausted`` and ``MetricsNotStored``.
bugfixes:
  - rollouts - a stale checkout no longer replaces a newer deployment, unless ``--overwrite`` or ``deploy_overwrite`` asks for it.
  - rollouts - ``site.yml`` repairs a host whose address has changed, and the lock file no longer has an address.
  - rollouts - a full disk no longer blocks a rollback.
  - corrente - ``deploy`` builds an image of the lock file that was never pushed.
  - corrente - ``status`` fails for a full disk, a failing backup, stopped pruning and an interrupted switch.
