---
minor_changes:
  - "``ansible-playbook novacorrente.platform.init`` writes a project for one host, three hosts or production, with workflows for GitHub Actions."
  - "``playbooks/images.yml`` records the digests of the platform's images in a lock file, and builds those that have no official image."
  - "With ``platform_state_hosts``, hosts keep an encrypted copy of the CA, so that a job needs no lasting directory."
  - "``playbooks/rotate_secrets.yml`` changes secrets with one command. Secrets can be stored with SOPS."
  - "``docker_engine: ce`` installs docker-ce. ``host_pinned_clients`` and the image ``restic`` make gates and backups independent of the
    distribution's PyMongo, redis-py and restic."
  - "Validation names all packages that the controller lacks (``CONTROLLER_PACKAGES``), and warns where host keys are not checked (``HOST_KEYS_UNCHECKED``)."
  - "``rollout_accept_outages`` lets the only member of a tier restart without ``rollout_policy=forced``."
bugfixes:
  - "The CA, reports and the record of verified backups go to ``.platform`` in the inventory's directory, which Ansible does not parse. Existing ones stay
    where they are. A run stops if Ansible would read ``pki`` or ``reports`` as hosts."
  - "Facts from a fact cache are no longer taken for the present state of a host."
  - "Under AWX, a job that lacks a disabled host is refused, and the escrow has the project's inventory."
  - "The example inventories no longer set ``ansible_user``, which overrode the credential of an AWX job."
