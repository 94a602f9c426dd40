---
minor_changes:
  - app - the keys ``alerts`` and ``dashboard`` give an application its own alerting rules and charts.
  - app - the key ``metrics_port`` collects the metrics of a worker.
  - app - the key ``probe_session`` lets the probe log in, read, write and keep a WebSocket open during a rollout.
  - app - routes take ``exact``, ``hidden`` and ``passwords``, and the key ``security_headers`` selects strict headers.
