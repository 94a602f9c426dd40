---
minor_changes:
  - "Kubernetes - ``addresses`` and ``address`` take host names, which the edge follows while nodes are replaced."
  - "Kubernetes - Services take ``annotations``, ``source_ranges`` and ``load_balancer_class``."
  - "Kubernetes - ``autoscale.queue.name`` scales by KEDA, and a run keeps the replicas that your own autoscaler has chosen."
security_fixes:
  - "Kubernetes - pods of an application with routes admit only the edge, by mutual TLS. The first ``site.yml`` replaces them twice."
  - "Kubernetes - a new load balancer is internal unless ``internal`` is false. An existing one stays as it is, with a warning."
  - "Kubernetes - ``metrics`` no longer opens the application's port. The annotations name the proxy's port ``metrics``; use that in a PodMonitor too."
  - "Kubernetes - routes attach only to a Gateway's HTTPS listeners unless ``gateway.listeners`` names others, and do not serve the ``metrics`` path."
bugfixes:
  - "Kubernetes - the gate waits until every route is accepted, so a mistyped Gateway no longer removes an application from the hosts."
  - "Kubernetes - an application with neither secrets nor a proxy can be deployed."
