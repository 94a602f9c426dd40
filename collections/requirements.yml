---
# AWX reads this file when it syncs the project: the project is the collection, beside what it depends on.
collections:
  - name: .
    type: dir
  - name: community.crypto
    version: ">=3.0.0,<4.0.0"
  - name: community.docker
    version: ">=4.0.0,<6.0.0"
  - name: community.general
    version: ">=11.0.0,<14.0.0"
  - name: kubernetes.core
    version: ">=6.0.0,<7.0.0"
