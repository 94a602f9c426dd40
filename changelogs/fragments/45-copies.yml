---
major_changes:
  - "``test_release.yml`` tests a release and its migration on a copy of the newest backup. An application can require that with ``test_release``."
  - "``preview.yml`` runs an image at its own host name, behind a login, on a masked copy of the data."
minor_changes:
  - "The restore drill starts web applications on the restored data, without network access. A failure fails the drill only with ``copies.drill: true``."
