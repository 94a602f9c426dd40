---
minor_changes:
  - >-
    The first run under the lock stores the format on each host and in the project. A later version's format is refused
    before any change.
bugfixes:
  - >-
    A new clone of this repository writes the CA and the reports into ``inventories/prod/.platform/``, as other projects
    do. A clone that has ``pki/`` or ``reports/`` beside its hosts keeps them there. Change the paths in CI jobs that
    collect the reports of a new clone.
