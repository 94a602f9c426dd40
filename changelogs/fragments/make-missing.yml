---
minor_changes:
  - >-
    site.yml - with ``platform_make_missing: true`` it creates the secrets that the inventory lacks, builds and locks
    the images, and deploys them in the same run. It never replaces a secret. It stops before it writes anything if
    there is no vault password, if deployed hosts may depend on a missing secret, or in a job of CI or AWX.
  - >-
    registry - an entry of ``registry_sources`` may be a dictionary with the keys of an application's ``build``.
    Its image is built again when a file changes that its ``.dockerignore`` does not exclude.
  - >-
    validate - the error ``VARIABLE_PLACEHOLDER`` names each variable whose value is still ``change-me``, before any
    host is contacted. If you mean that value, add the code to ``platform_accept_risks``.
  - images.yml - it says which image it is building.
bugfixes:
  - secrets.yml - a restored secret that contains ``{{`` is no longer read as a template.
