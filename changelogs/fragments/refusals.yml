---
breaking_changes:
  - validation - a setting that gives a wrong result is now an error, where it was a warning. Run ``corrente doctor``
    after the upgrade, and write the line that each error prints. Rollbacks, restores, disaster recovery and maintenance
    do not wait for that.
  - validation - answer ``APP_SINGLETON``, ``APP_VOLUME_APART``, ``APP_IMAGE_VOLUME``, ``APP_VOLUME_NO_BACKUP``,
    ``APP_KEYS_SHARED``, ``APP_KEYS_APART``, ``APP_EXTERNAL_TLS``, ``APP_KEY_TWICE`` and ``APP_TIME_ZONE``, which was a
    part of ``APP_SCHEDULE``, in the application's entry. ``GROUP_UNUSED`` and ``HOST_KEYS_UNCHECKED`` need their
    variable set to true or false.
  - validation - fix these, or add them to ``platform_accept_risks`` - ``VARIABLE_SIMILAR``, ``VARIABLE_PASTED``,
    ``PRESET_NO_MATCH``, ``OPERATIONS_NETWORKS_EMPTY``, ``REDIS_SEARCH``,
    ``MONGODB_SLOW_VOTER``, ``APP_OUTSIDE``, ``APP_COMMAND``, ``KUBERNETES_PLAIN_HTTP``, ``KUBERNETES_PUBLIC_SERVICE``,
    ``MAIL_SETTINGS``, ``SECRET_PLAIN``, ``SECRET_MISPLACED``, ``KERNEL_BREAKS_MONGODB``, and each ``*_ZONE_LOSS``
    except MinIO's.
  - applications - unrelated applications that use Neo4j need ``graph`` set to ``shared`` among its options in ``uses``
    (``APP_GRAPH_SHARED``). The graph stays as it is.
  - applications - unrelated applications that use Redis share its pub/sub channels, and are refused until their entries
    set ``channels`` to ``shared`` or ``none`` (``APP_CHANNELS_SHARED``). Only ``none`` changes an account, and restarts Redis.
minor_changes:
  - corrente import compose - a Redis or Neo4j stays a service of its own if other applications already use the
    platform's. ``--to-platform`` shares it.
  - corrente import compose - on several hosts, services with volumes get a group with one host, as under Compose.
