---
minor_changes:
  - edge - ``edge_trusted_proxies`` accepts ``cloudflare``, and can be combined with ``edge_ipv6``.
  - edge - IPv6 is on where ``init``, ``move`` or ``recover`` finds it on the host (``platform_host_ipv6``).
  - edge - behind a proxy or a load balancer, limits count an IPv6 /64 as one client.
  - host - ``host_firewall_new_per_second`` also applies to IPv6.
  - doctor - it reports an untrusted proxy, Cloudflare's mode Flexible, redirect loops and wrong AAAA records.
bugfixes:
  - edge - a trusted proxy that connects by plain HTTP no longer causes a redirect loop.
  - tls - certificates are ordered through a trusted proxy that redirects to HTTPS.
  - tls - an AAAA record that leads to another server is reported, and no order is spent on it.
  - edge - a new ``platform_vip`` on its only host was refused, so the edge could not grow to a second host.
  - edge - a hand-over no longer asks nginx for its open connections through the host's ``http_proxy``.
