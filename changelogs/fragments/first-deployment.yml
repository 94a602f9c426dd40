---
minor_changes:
  - >-
    site.yml - the first deployment takes about half the time. Packages are installed in the background, independent
    stores start together, and monitoring is set up after the site, whose start the run announces.
  - files - the option ``before`` writes further trees in the same execution.
  - edge - the WAF takes less time for a request with a body and without cookies.
  - postgresql_drain - with the option ``root`` it moves the primary's Patroni off the member's etcd.
bugfixes:
  - >-
    postgresql - the restart of a drained member could make the primary restart too, so that writes failed for some
    seconds. A drain now also fails if the member's router or its primary server does not answer.
  - host - the services of newly installed packages no longer start with their default settings on a new host.
