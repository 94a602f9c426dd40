---
minor_changes:
  - pipeline - the source option ``header_rows`` reads a header of several rows, such as names above units or years.
  - >-
    pipeline - a row that may be a note or a part of the header gets a warning in the run's record, in the log and in
    ``python3 -m pipeline preview``.
breaking_changes:
  - >-
    pipeline - an empty cell of a CSV file is NULL also if ``nullstr`` is set. It was empty text, which a ``not_null``
    rule did not see. To keep empty text, use ``coalesce(name, '')`` in the silver SQL. The first run builds all tables
    again.
  - >-
    pipeline - a file is refused if a further header row, or a note below a column of numbers, would be loaded as data.
    The message gives the value for ``header_rows`` or ``skip_footer``.
bugfixes:
  - >-
    pipeline - long notes, legends, footers such as ``Last updated: ...`` and repeated headers are skipped and counted,
    in CSV files and in workbooks. They could be loaded as rows, or hide the delimiter.
  - >-
    pipeline - without ``locale``, a column of numbers or dates with a few words, or with two currencies, loads as text
    with a warning. It was refused. Signs for a missing value, such as ``n/d``, still need ``nullstr``.
  - >-
    pipeline - refusals give the exact value for ``nullstr``, ``skip_footer`` and ``delimiter``, and no longer suggest
    options that cannot help. ``nullstr`` may contain the delimiter or a quote.
