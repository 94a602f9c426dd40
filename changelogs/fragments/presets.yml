---
major_changes:
  - api, worker, scheduler, applier - the roles are presets of ``platform_apps``, and are no longer deprecated.
  - inventories - ``prod`` and ``staging`` have three hosts. The thirteen hosts are in ``thirteen-hosts.yml``.
minor_changes:
  - frontend - a new preset serves the example's dashboard, so that its release does not restart the edge.
  - app - the keys ``smoke_test``, ``after_deploy``, ``before_rollback`` and ``after_restore`` run a command.
  - app - with ``drain_first`` a worker finishes its job before a host's maintenance.
  - app - ``files`` takes a file of the controller by ``src``, and ``scratch_mib`` sizes the scratch directories.
  - app - ``uses.redis.instance`` takes ``both``, with the values ``cache_url`` and ``cache_port``.
  - lab - ``make demo`` deploys a copy of ``inventories/prod`` by ``site.yml``, and compiles no Go.
bugfixes:
  - backup - on a host whose time zone is not UTC, each backup of MongoDB reported a wrong clock, and raised an alert.
