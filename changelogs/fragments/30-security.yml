---
minor_changes:
  - "The edge runs behind an external load balancer without keepalived (``edge_load_balancer_networks``), with a health URL that fails before a restart,
    the PROXY protocol, and an internal address for S3."
  - "The edge has a web application firewall (``edge_waf_mode``, with the image ``images/nginx``), limits for each application and path
    (``edge_limits``), and bans for repeat offenders (``edge_ban_after``)."
  - "``host_hardening`` hardens the hosts further, and ``playbooks/audit.yml`` reports on Lynis, SSH, TLS and the firewall."
  - "``platform_security_profile`` turns these protections on together. Its default, ``basic``, changes nothing. New projects get ``strict``."
  - "``image_scan_gate`` refuses vulnerable and unsigned images before a rollout, and writes their SBOMs. ``playbooks/scan_images.yml`` checks what runs."
  - "``platform_people`` gives viewers, deployers and admins access to hosts, data services, Prometheus and AWX. Deleting an entry removes it."
