---
minor_changes:
  - Applications have the keys ``files``, ``logins``, ``tcp_ports``, ``sticky``, ``retry``, ``assets`` and ``protocol``. Routes take ``redirect``, ``strip``,
    ``login`` and wildcard names. Volumes take ``from``, ``read_only`` and ``per_host``.
  - "``uses`` takes another application, which then has an internal URL. It also gives ``${postgresql.jdbc_url}``, and ``${s3.public_url}`` for presigned URLs."
  - An application can have a Redis database of its own. New projects have ``redis_separate_databases``. Existing inventories stay in database 0, and
    validation warns if two applications share it without saying so.
  - A page gets its hashed scripts and style sheets during a rollout and after it. The probe loads them too.
  - Browsers get HTML for the edge's errors, and ``edge_error_pages`` replaces it. ``edge_ipv6`` turns on IPv6.
  - Findings name the file and line of their variable.
  - The first run restarts the edge, Redis, PostgreSQL and the applications once, in a rollout that the plan announces.
bugfixes:
  - The files in an image's ``VOLUME`` are kept from one release to the next, and a new volume starts with the image's files. A program that locks these files
    now needs ``strategy`` ``stop_first``.
  - Unquoted values arrive as written. ``yes``, ``True`` and ``1.10`` used to arrive as ``true``, ``true`` and ``1.1``; validation names each such value.
  - A command with ``$NAME`` outside quotes is refused, since the program got these characters. A known ``${...}`` value in a secret is filled in.
  - A second ``platform_apps`` block no longer removes the applications of the first.
  - The platform's user has a name and a home in the container.
  - The edge takes 32 KiB of headers and names with underscores, lets streams and clients pause, offers no more HTTP/2 streams than it allows, and does not
    repeat a request on the only member.
  - PostgreSQL takes startup options such as ``search_path`` with session pooling.
  - A rollback between two images with one tag prints the whole digest.
