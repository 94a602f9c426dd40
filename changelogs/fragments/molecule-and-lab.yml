---
minor_changes:
  - lab - the new module ``lab_hosts`` creates, starts and removes the hosts with the Python package ``docker``.
  - >-
    Molecule - ``molecule test -s ROLE`` creates its own hosts and removes them, for host, docker, minio, mongodb,
    neo4j, api, frontend, tls and backup. Their checks include those of the other scenarios, which are gone.
  - A new guide shows a playbook that rolls your own service with the gates and the rollout filters.
