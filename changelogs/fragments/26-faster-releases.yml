---
minor_changes:
  - Applications with the same ``order`` are updated in parallel, each on another host. ``rollout_parallel=false`` turns that off.
  - A release that crashes, runs out of memory or has no health command fails at once. The first line of the error names the container and the cause.
  - "``rolling_update.yml`` for one application inspects only that application's hosts and the edge."
  - The plan is shown as a table.
  - Gates have the option ``min_watch_time``, and ``haproxy_server`` has ``sessions_timeout``.
  - Where no member stops, the probe no longer waits for answers to compare the latency with. Set ``probe_baseline_seconds`` to get them.
bugfixes:
  - A run with ``--limit`` no longer replaces the escrow's records of the other hosts by empty ones.
  - Variables with the prefix of a tier that the inventory does not have are no longer refused as unknown.
