---
minor_changes:
  - corrente, site.yml - both run the same sequence, and hand only the set-up of changed hosts to Ansible's roles. So
    ``site.yml`` is as quick with an escrow or ``--limit`` as without, and a new path of a route sets up no host.
  - corrente - ``deploy`` updates the escrow itself, and no longer starts ``escrow.yml`` afterwards.
  - site.yml - with ``--tags`` it validates, and no longer takes the lock.
  - converged - returns ``trees``.
