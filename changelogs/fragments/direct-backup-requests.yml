---
bugfixes:
  - backup - the checks of MinIO's members, and of the containers of a drill, no longer go through a proxy that is set in the environment.
