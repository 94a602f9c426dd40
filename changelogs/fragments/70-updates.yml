---
minor_changes:
  - update - ``corrente update`` and ``playbooks/update.yml`` scan, test, roll out and record newer images.
  - test_release - it also asks the pages that visitors use most, and fails with ``PAGE_FAILED`` if one breaks.
  - edge - ``edge_logged_parameters`` adds the values of some query parameters to the log.
bugfixes:
  - test_release, preview - a copy has ``rollout_start_deadline`` to start, and not 120 seconds.
