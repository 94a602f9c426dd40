---
bugfixes:
  - The backups' checks of MinIO and of a drill's containers went through a proxy from the environment.
