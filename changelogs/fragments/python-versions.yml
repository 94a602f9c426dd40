---
minor_changes:
  - The controller can have Python 3.15 and ansible-core 2.22. With a Python that is not accepted, the installation or
    ``corrente`` stops, and prints the command that installs with 3.15. For a CI runner with Python 3.15, set
    ``ansible-core>=2.22,<2.23`` in the project's ``tools/requirements.txt``.
bugfixes:
  - With ansible-core 2.21, a failed loop said only "One or more items failed". It shows each item's cause again.
security_fixes:
  - With ansible-core 2.21, the cause of a failed rollout could have the output of a command in a loop whose ``no_log``
    is a template. It is hidden.
