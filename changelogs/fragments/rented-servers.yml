---
minor_changes:
  - >-
    ``inventories/prod`` offers three ways to the site: a provider's load balancer, a virtual address, or a DNS record
    for each edge host.
  - >-
    site - before several edge hosts first share a virtual address, each of them tries it. ``VIP_IN_USE`` and
    ``VIP_NOT_DELIVERED`` stop the run before any image is built, and can be accepted.
  - probe - behind a load balancer, S3 is asked only if ``platform_s3_address`` is set. No listener for S3 is needed.
bugfixes:
  - site - after a first run that built its images on a host, the second run checked every host again, task by task.
  - >-
    tls - behind a load balancer, the first deployment ordered its certificates before the load balancer used the edge,
    so the order failed. It now waits, and warns if the load balancer does not lead to the edge.
  - >-
    host - on a server with systemd-timesyncd, such as a stock Debian 13, the packages are installed in the background.
    That installed nothing before, because chrony replaces timesyncd.
  - >-
    Deployments work with ansible-core 2.21, which a controller with Python 3.12 or newer gets. They failed with
    ``'Program' object has no attribute 'has_environment'``. That version also mixes up the facts of hosts after a task
    with ``run_once``, which the collection now prevents.
