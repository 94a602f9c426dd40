---
major_changes:
  - tls - the hosts renew all certificates themselves, so ``certificates.yml`` needs no schedule. Each host has successors that the CA has signed in advance,
    for ``tls_reserve_days``. The files in ``pki/hosts`` are no longer replaced when they expire; ``tls_reserve_days=0`` brings that back.
  - tls - ``site.yml`` orders one public certificate for each name whose DNS points to the edge, and warns of the others. The edge hosts run certbot, and take
    over an existing ``acme/platform.pem``.
minor_changes:
  - tls - wildcard certificates are ordered by DNS-01 (``tls_acme_dns_provider``).
  - tls - a server that must restart for a new certificate, such as Neo4j, gets one that lives for about three years.
  - status - reports a renewal that has failed.
  - http_gate - ``edge_tls_name`` sets the name for TLS apart from the header ``Host``.
