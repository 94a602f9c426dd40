---
minor_changes:
  - corrente db - ``shell`` opens MariaDB, RabbitMQ and other stateful services, and ``dump`` dumps MariaDB.
  - corrente db - ``--restored`` opens the PostgreSQL or the stateful service that ``restore_beside`` has started.
  - restore_beside - starts stateful services on their restored volumes, and says in sentences how to connect.
  - app - ``copies.keep`` also takes ``command``, ``entrypoint``, ``before_deploy`` and ``mask``.
security_fixes:
  - copies - a short secret of a stateful service, such as ``1``, made a copy keep every secret that contained it.
  - copies - values of the vault are also replaced in commands, in the paths of checks, and where a filter has encoded them.
  - drill - a deployment that changed only releases left the drill's recipes as they were. The drill then lacked new
    files, and gave a new variable its secret of production.
bugfixes:
  - move, rebuild - the copies that ``corrente db import`` has saved were left behind by a move, and deleted by a rebuild.
  - rebuild - data that were set aside were deleted if their directory's name did not begin with ``data``.
