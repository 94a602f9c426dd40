---
minor_changes:
  - restore, rollback_with_data, rebuild, disaster_recovery - the option ``restore_check=false`` skips the check of the
    backup that now comes before the applications stop.
bugfixes:
  - restore, rollback_with_data - the time, the repositories, the backup's content, the logins, the space and the safety
    copy are checked while the applications serve. A refusal no longer shows visitors the maintenance page.
  - rollback_with_data - the images of the old releases are pulled before anything stops.
  - rollback_with_data - keys of Redis are no longer deleted before it is known that the restored ones fit.
  - rebuild, disaster_recovery - the hosts, the inventory, the lock and the backups are checked before anything stops.
  - maintenance - packages are downloaded before the first host is taken out of service.
  - minio_grow - the space and the image of the new nodes are checked before anything stops.
  - restore, rollback_with_data, rebuild, disaster_recovery, stop, remove_host - applications stop before those that they
    use, and start after them.
  - corrente recover - only an interrupted recovery of the whole site lets it run on servers that have a platform. After
    an interrupted ``minio_grow`` it replaced the live data of the other stores.
