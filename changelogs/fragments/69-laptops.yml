---
bugfixes:
  - rollouts - a controller without ``/proc`` takes over the lock of its own dead run, and its probe ends with that run.
  - rollouts - on macOS, only the ``*_proxy`` variables name a proxy. Asking the system could crash Ansible's workers.
  - init - it names the user that a provider's image wants in place of root, and waits for the lock of the package lists.
  - monitoring - ``CertificateEnds`` no longer fires in each cycle of a public certificate for 45 days.
