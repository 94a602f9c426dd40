---
breaking_changes:
  - >-
    certificates - the playbook refuses an inventory whose variable files have changed since the last deployment. It
    used to give the registry, Prometheus and the backup hosts passwords that their clients lacked. Deploy first. In AWX,
    the job ``update`` refuses such an inventory too.
  - >-
    awx - the playbook deletes only the users that it has created for the same inventory, whose name is now their last
    name. It fails at its end if an older user is not in the inventory. Run it with that user's inventory, or delete the
    user in AWX.
security_fixes:
  - >-
    import compose - values from ``.env``, an ``env_file`` or the shell are encrypted unless they are plainly harmless.
    Only those that looked secret used to be. Check the ``apps.yml`` of an earlier import.
  - >-
    app - a hashed file of another release is no longer sent to a visitor whom the application refuses or redirects.
bugfixes:
  - >-
    remove - ``--delete-data`` leaves your own files in ``/etc/platform-*`` and ``/usr/local``, and directories whose
    names only begin like the platform's, and names them.
