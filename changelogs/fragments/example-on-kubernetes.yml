---
minor_changes:
  - api, worker - ``api_kubernetes`` and ``worker_kubernetes`` move them to a cluster. ``inventories/kubernetes.yml``
    does that for ``inventories/prod``, with autoscaling. ``make demo-kubernetes`` shows it.
  - app_kubernetes - ``smoke_test``, ``after_deploy``, ``before_rollback``, ``after_restore``, ``health_command`` and
    ``metrics_port`` work on Kubernetes. ``kubernetes.health`` sets the path of the liveness and readiness probes.
  - app_kubernetes - other applications can have one on Kubernetes in ``uses``.
  - app_kubernetes - if a cluster leaves ``platform_kubernetes`` while it has applications, the deployment removes
    them from it. They used to stay.
  - validate - files that cannot fit into a Secret of Kubernetes are refused.
bugfixes:
  - restore - pods were not stopped while the first host of ``ops`` was off.
