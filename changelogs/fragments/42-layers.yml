---
minor_changes:
  - validate, preflight - findings have the key ``fix``. ``mend`` stays, with the same text.
bugfixes:
  - release - the host's environment variables are no longer expanded in commands that run in a container.
