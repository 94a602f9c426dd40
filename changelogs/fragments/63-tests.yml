---
minor_changes:
  - >-
    lab - ``make demo`` runs the example on three hosts, in ``inventories/demo``, and ends with a release under load.
    ``make demo HOSTS=9`` starts the nine hosts of ``inventories/lab``, as does ``make demo EXAMPLE=apps`` or ``EXAMPLE=roles``.
    The hosts' image has changed, so the next run replaces existing lab hosts and their data.
  - >-
    lab - ``make test`` deploys, releases, rolls back and restores an application under writes.
    ``make test-all`` runs in parts, continues after an interruption, and writes ``tests/output/test-all.md``.
bugfixes:
  - >-
    edge - when all members of an application were slow for about five seconds, HAProxy marked them down and answered 503.
    They now stay in the balancer for 30 s, and a request waits up to 12 s for a connection.
    A request that is sent to a host in the moment of its loss goes to another member after 4 s, instead of 2 s.
  - >-
    example - the API gave a slow member of Neo4j 7 s for a read, and 2 s for a new connection, even when no other member
    was left. It now has 14 s.
  - >-
    redis - a hand-over of the master within ten seconds of the previous one could fail, and lose acknowledged writes.
    It now waits until each Sentinel has seen the former master as a replica.
  - >-
    applications - after a run was killed with two releases running on a host, a rollout of a third release replaced one
    of them without draining it, and writes got 503. That slot is now drained first.
  - >-
    applications - one with ``files`` or ``secret_files`` was staged again in every run, even if nothing had changed.
  - >-
    image gate - the images of the log search and the trace store counted as new in every run, so a new advisory about
    them stopped all rollouts. ``scan_images.yml`` left them out.
  - >-
    backup - a drill or restore of very large MongoDB documents could fail on a busy host with a small cache.
