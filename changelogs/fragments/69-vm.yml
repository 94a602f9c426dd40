---
bugfixes:
  - backup - a backup of volumes no longer fails with ``GONE`` if a busy host needs over 15 seconds to start its agent.
