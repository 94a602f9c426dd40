---
minor_changes:
  - >-
    AWX runs ``inventories/prod`` as it is shipped. ``awx.yml`` checks each environment's inventory, and says how to fix
    what a job would lack. It stops for secrets that AWX cannot import. A job trusts the host keys in the inventory's
    ``.known_hosts``.
  - >-
    The execution environment is built on Debian's Python image, from Debian's packages and PyPI, with the versions of
    ``requirements.txt``. Rebuild it. Steps that you have added with ``dnf`` need ``apt-get``.
  - >-
    AWX's job templates have labels. ``daily`` has those to deploy, plan, roll back, restore, drill, run the pipeline,
    and for the status.
  - >-
    A job of AWX has its report in the artifact ``platform_report``, and works with a read-only project.
  - >-
    A job of AWX is refused if its commit is older than the deployed one, unless its survey sets ``deploy_overwrite``. A
    laptop is refused if it lacks the commit of the last job.
bugfixes:
  - >-
    A job of AWX has the hosts of every group in the project's order. If MinIO was first deployed from AWX in another
    order, the next run stops, and asks for ``minio_members``.
  - >-
    The SSH tunnel and builds on a host log in as the user of ``-u``, and so as that of AWX's credential.
