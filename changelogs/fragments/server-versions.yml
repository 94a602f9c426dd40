---
minor_changes:
  - The file ``images.lock.yml`` gets the version of MongoDB and of Neo4j when their image is next updated.
  - MongoDB 8.0.37 and newer is accepted on Ubuntu's kernels 7.0.0 that are made from Linux 7.0.14 or newer, and
    ``init`` chooses MongoDB 8.0 there. An existing project first needs ``corrente playbook images -e
    images_update=mongodb``.
  - Neo4j 2026.05 and newer no longer announces itself by broadcasts. A running server changes with its next image.
