---
minor_changes:
  - images - a host builds them if the controller has no Docker or another architecture (``registry_build_on``).
  - images - the controller needs skopeo only for scans, and for sources of ``registry_images`` other than ``oci:``.
bugfixes:
  - images - ``images_update`` and ``--rebuild`` pull the base images and use no cache, so they bring security fixes.
  - images - the logins of ``docker login`` and Docker Desktop are used.
  - images - a known tag costs one HEAD request, and a known digest none.
  - images - MinIO is compiled for another architecture without emulation.
