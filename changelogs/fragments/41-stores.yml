---
minor_changes:
  - backup - a drill of MongoDB, Redis, MinIO or Neo4j Community runs the copy of a real restore against a temporary server.
  - backup - a restore of MongoDB, Redis or MinIO first checks disk space or memory. A damaged collection or bucket stops only its own restore.
  - backup - the graph that a restore of Neo4j Community replaces is kept until the next backup has succeeded.
bugfixes:
  - backup - MongoDB's oplog is read during a dump and a restore. If it rolled over, the dump failed, or writes during the restore were in no backup.
  - backup - a restore of MongoDB handles names of the greatest length, special characters in names of time series, and a collection that has become a view.
  - backup - a restore of MongoDB no longer drops collections named ``restored.*``. If an interrupted restore has left any, drop them yourself.
  - backup - a restore of Redis handles more than 1 GiB, brings back function libraries, and no longer makes a key permanent that expires during the copy.
  - backup - one object with an unusual name, large metadata or a client's encryption key no longer stops all backups or restores of MinIO.
  - backup - objects keep their tags, ``Content-Encoding``, ``Content-Disposition``, ``Cache-Control``, and metadata named ``uid``, ``mode`` or ``mtime``.
    Folder markers are backed up. The first backup after the upgrade reads all objects again.
