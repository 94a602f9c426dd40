---
minor_changes:
  - hosts - Debian 12 is supported. It gets Docker, restic and the database clients from Debian 13.
  - hosts - Ubuntu 24.04 and 26.04 are accepted with the warning ``OS_UNTESTED``.
  - docker - a host keeps its docker-ce (``docker_engine`` now defaults to ``auto``), and every host gets Buildx.
  - validation - ``CONTAINERS_FOREIGN`` and ``PACKAGE_TOO_OLD`` say what a host that is already in use needs.
bugfixes:
  - docker - the engine starts with a ``log-driver`` that does not rotate files, such as ``journald``.
  - validation - it refuses an application whose release would remove another Compose project of the same name.
