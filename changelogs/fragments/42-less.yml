---
minor_changes:
  - >-
    ``site.yml`` skips unchanged applications and services too, and a new image touches only its application. While nothing else changes, certificates are
    checked by the first run of each day.
  - "``rollback.yml``, ``backup.yml`` and ``stop.yml`` take ``-e tier=``. ``rollback_tier``, ``backup_tier`` and ``stop_tier`` are its aliases."
  - An entry of ``prometheus_channels`` with the key ``rollouts`` also gets the begin and the result of each rollout.
