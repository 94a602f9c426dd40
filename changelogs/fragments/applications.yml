---
major_changes:
  - >-
    ``platform_apps`` runs any container image as a web application, worker or scheduled job, with routes, data services, ``before_deploy`` and the full
    rollout. See ``docs/reference/applications.md``.
minor_changes:
  - edge - takes its backends and routes from the tier descriptors, and runs from ``platform_images.nginx`` without the example's frontend. It is rolled once.
  - release - has the state ``removed`` and the options ``files_from`` and ``hints``. The module ``files`` has ``files_from`` too.
bugfixes:
  - edge - starts with a domain of more than 46 characters.
  - release - the log lines in the error of a failed start have no secrets.
