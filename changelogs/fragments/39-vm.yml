---
minor_changes:
  - platform - ``platform_health_check_factor`` slows down the containers' health checks for a host with a very slow processor.
  - Default memory limits follow ``platform_host_memory_mib`` and the members that share the host. An application with PostgreSQL and Redis fits in 2 GiB.
    Hosts without the variable keep their limits. Validation warns if a host no longer has its recorded size.
  - The memory limits of PostgreSQL's etcd, poolers, router and exporter are variables, and ``postgresql_memory_limit`` may be as low as 256m.
  - "``make test-vm`` runs a platform on a Debian 13 virtual machine with 1 processor and 2 GiB."
bugfixes:
  - A power cut during PostgreSQL's first start no longer leaves a cluster that the platform cannot log in to.
  - The canary on one host gets a share of every visitor's requests. A client with a steady rate could be sent to the old release only.
  - A host with one processor runs every tier. Processor limits are capped at the host's number.
  - Containers get ``docker_open_files`` also with Docker 29. Nothing is restarted for it, so on a host with running containers it applies from the next reboot.
  - The log shipper and the log store no longer run under Ubuntu's AppArmor profile for rsyslogd, which kept them from reading their configuration.
