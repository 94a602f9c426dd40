---
minor_changes:
  - edge - ``edge_waf_exclusions`` and ``edge_limits`` accept paths and fields in any script.
  - corrente - ``logs`` hides credentials in a CI job.
security_fixes:
  - Terminal escapes, bidirectional controls and workflow commands in logs, commits and requests are printed as text.
  - Release tests, previews, drills and ``container_gate`` hide credentials in logs as a rollout does.
bugfixes:
  - corrente - ``blocked`` and ``waf_exclusions`` propose a narrow exclusion for any path and field, or warn.
  - corrente - ``blocked`` and ``waf_exclusions`` tell apart requests with one ID, and stay quick on long logs.
  - corrente - ``logs`` no longer takes errors and visitors' requests for the platform's own checks.
