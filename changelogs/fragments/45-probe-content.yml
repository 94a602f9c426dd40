minor_changes:
  - applications - an entry of ``probe`` can expect content, with ``contains`` or ``json``.
