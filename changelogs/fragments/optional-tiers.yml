---
minor_changes:
  - Every data tier, the registry and the example application are optional. An inventory needs no secrets or images of tiers that it does not have.
  - Firewall rules, kernel settings, certificates, monitoring, validation and the probe follow from the tier descriptors.
  - probe - each application with routes has a row in the report, with a budget of 0 failed requests.
  - prometheus - the exporter on each host serves ``/var/lib/platform-*/metrics/*.prom``. HAProxy's series have the label ``tier``.
  - tls - the edge's certificate and the default of ``tls_acme_names`` have the host names of all routes.
  - validate - the new finding ``TIER_INVALID`` reports an entry of ``platform_extra_tiers`` that is no tier.
