---
breaking_changes:
  - >-
    site - a CI job is refused if another job has deployed a newer commit. It used to bring the old release back. To
    return to old code, roll back, or commit a revert.
  - >-
    site - a shallow clone, as in CI, is refused until it has the uncommitted changes that somebody has deployed. A
    later commit used to pass, and could bring back the secrets from before a rotation. Commit and push those changes.
  - >-
    build - outside a Git repository too, ``.env`` files, dumps and keys stay out of the image, and the build names
    them. If the image needs one, copy it by its name in the Dockerfile.
  - >-
    edge - an entry of ``edge_waf_exclusions`` with the rule 949110 is refused, since it turned off all blocking by the
    Core Rule Set. Name the rules that ``corrente blocked`` prints, or give only a ``path``.
  - >-
    certificates - the run is refused from a checkout that lacks what was deployed last, as a deployment is. It gave old
    passwords and settings to the registry, Prometheus and the backup hosts. Pull first, or add ``-e
    deploy_overwrite=true``.
  - >-
    backup - a backup of PostgreSQL fails with ``TABLESPACE`` while the server has a tablespace of your own. Such
    backups were reported as good, and could not be restored. Move its contents to ``pg_default``, and drop it.
  - >-
    postgresql - deleting an entry of ``postgresql_accounts`` removes its user, whose login used to stay. The data stay.
    A user whose entry you deleted before the upgrade still needs ``state: absent`` once.
  - >-
    A copy such as ``hosts-old.yml`` in the inventory's directory is refused, since Ansible used its hosts and addresses
    too. Move it elsewhere.
