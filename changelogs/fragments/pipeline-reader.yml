---
minor_changes:
  - >-
    pipeline - the source option C(locale) (C(pt-BR), C(en-US)) sets the decimal and thousands separators and the order of day and month. Currency signs are
    read.
  - >-
    pipeline - the format C(xlsx) reads a workbook. The option C(sheet) selects the sheet.
  - >-
    pipeline - Windows-1252, UTF-16, mixed line ends, titles, footers, blank rows and headers of years are detected. The option C(skip_footer) is new.
  - >-
    pipeline - the run's record says what was detected and how many lines were read, skipped and loaded. C(python3 -m pipeline preview FILE) shows this for
    a local file.
  - >-
    worker role - C(worker_max_source_mib) is the size limit of a source. It is a third of C(worker_scratch_mib) by default, which is 170 MiB.
breaking_changes:
  - >-
    pipeline - a file that was read by a guess is now refused, and gold keeps its last table. Examples are C(1.200) or C(01/02/2024) where neither C(locale) nor
    the file shows how to read them, C(n/d) among numbers without C(nullstr), a last row of totals without C(skip_footer), and a value that its declared
    type would round or cut. The message names the option. All tables are built again by the first run. Check your sources with
    C(python3 -m pipeline preview FILE --table NAME) before you upgrade. C(apps/pipeline/READING.md) lists the option for each case.
  - >-
    apps - the images of the API and the pipeline are built with C(apps/) as the context, such as C(docker build -f apps/api/Dockerfile apps).
bugfixes:
  - >-
    pipeline - a line with too many or too few cells is refused. It could drop other rows or turn the file into one column of text.
  - >-
    pipeline - codes such as C(1.10), C(F) and keys of 44 digits stay text. Declared types apply to the text as written, in JSON too.
  - >-
    pipeline - a JSON file with a byte order mark, or with the word JSON in a nested key, is read correctly.
  - >-
    pipeline - the size limit counts the unpacked bytes of a gzip file, and a larger source is refused before it fills the scratch space.
  - >-
    pipeline - alert mails have the headers C(Message-ID) and C(Date). Gmail refused them without a C(Message-ID).
security_fixes:
  - >-
    pipeline - text from a source file is escaped in webhook alerts. Slack took it for mentions and links.
