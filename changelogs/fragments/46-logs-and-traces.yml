---
minor_changes:
  - logsearch - VictoriaLogs searches the central logs where ``platform_images`` has ``logsearch``. Stored logs are imported.
  - tracestore - Zipkin shows traces where ``platform_images`` has ``tracestore`` and ``tracereceiver``.
  - images - ``-e images_update=logsearch,tracestore`` adds these images to an existing lock file.
  - The names ``logsearch`` and ``tracestore`` belong to the platform, and cannot name an application.
bugfixes:
  - logstore - lines that arrived while the store's disk was full were lost. The hosts now keep them.
  - logstore - a host with waiting lines sent only 80 of them a second.
