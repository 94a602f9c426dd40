---
minor_changes:
  - >-
    app - files that an application has written outside its volumes are kept for 14 days when its container is replaced
    or removed. The run names the volume to add, and the deployment that adds it moves the files there. A release is
    refused while such files take more room than their disk has left.
