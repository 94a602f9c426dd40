---
minor_changes:
  - validate, status - they warn if no alert channel is set (``ALERTS_NO_CHANNEL``).
  - alert_test - the new playbook sends a test alert through each channel, and fails if one is not delivered.
  - validate - it says once which protections of new projects an inventory lacks (``PROTECTION_OFF``).
  - prometheus - ``platform_small_monitoring`` gives one host alerts and self-healing. ``init`` sets it for a host of 2 GiB or more.
  - prometheus - the distribution's exporters read Redis and nginx. The released metrics keep their names and labels.
  - audit - a host that is a container loses no points for the kernel settings of its machine.
  - The example inventories set ``platform_observability`` and the security profile ``standard``. If you deploy from them,
    build the frontend's image again. It now has Debian's nginx with ModSecurity.
