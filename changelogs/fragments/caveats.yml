---
breaking_changes:
  - >-
    site - a CI job is refused if another job has deployed a newer commit. It used to bring the old release back. To
    return to old code, roll back, or commit a revert.
