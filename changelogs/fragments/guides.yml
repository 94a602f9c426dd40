---
minor_changes:
  - docs - the guides "Deploy an application" and "Add a tier", and a reference of the tier descriptor.
