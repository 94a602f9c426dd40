---
minor_changes:
  - release - with overlay2 it reads an image's assets, ``passwd`` and ``group`` from the layers, without a container.
  - builds on a server - with overlay2 that server no longer downloads and unpacks the image that it has built.
