---
minor_changes:
  - validate - the warning ``MAIL_SETTINGS`` names a port, security setting or login with which some mail cannot be sent.
bugfixes:
  - image_scan - OSV-Scanner gets only the advisories about an image's packages, and so needs far less memory.
  - image_scan - OSV-Scanner 2.5 and later find the databases. An image is refused if the scanner has not read one; it could pass as clean.
  - image_scan - a database that is unchanged at its source is no longer stale. After a failed update the stored one is used until it is stale.
  - image_scan - cosign 3 accepts a signature made by cosign 2 even if the image also has another's signature in the new format.
  - prometheus - long summaries are shortened for ntfy, which refused the whole page. The message tells how many alerts are left out.
  - prometheus - Grafana's dashboards open with the data source ``Platform``, and links between them keep the chosen one.
  - platform - ``platform_traces_endpoint`` may end in ``/v1/traces``, and an application with an OTLP endpoint of its own exports traces.
