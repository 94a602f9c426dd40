---
minor_changes:
  - corrente import compose - it builds the images, compares them with the mounts that it leaves out, and names the
    missing ``COPY`` lines. An image that cannot be built yet is checked at its first build. ``--no-build`` skips the build.
  - corrente import compose - it writes a report that lists each key and variable as carried over, replaced or dropped,
    and prints the notes that need a person first.
  - corrente import compose - only the team's own application gets a public route. The notes name debugging switches
    and keys from Git that go public with it.
  - corrente import compose - a customised database stays a stateful service, and a scheduler gets ``singleton``.
  - images - a build warns if a volume of the application hides new or changed files of the image.
  - corrente - ``update`` has ``--json``, and every verb with ``--json`` prints a document when it fails.
bugfixes:
  - corrente import compose - a database keeps the name that a variable such as ``MONGODB_DB_NAME`` asks for.
  - corrente import compose - volumes of dependencies, and code that is mounted into a finished image, no longer become
    volumes that hide later releases.
  - corrente import compose - an nginx upstream with the name of its service no longer gives that service the port 80.
  - corrente - a count such as ``BUDGET_TOKENS`` is no longer taken for a secret.
  - corrente - ``plan`` names a syntax error in the inventory by its line and cause, as the other verbs do.
  - validate - ``0.0.0.0`` and ``::`` in a route's ``allow`` are refused. Every visitor got the status 403.
