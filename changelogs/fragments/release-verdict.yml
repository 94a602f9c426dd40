---
major_changes:
  - >-
    app - a release is rolled back if its visitors get something worse than before, whatever the status code: pages that
    turn to 4xx, redirects that lead nowhere, and lost scripts or styles. The commonest safe pages are asked before a
    visitor reaches it. ``test-release``, ``update``, Kubernetes and the watch after a release make the same comparison.
breaking_changes:
  - >-
    app - a release that removes a common page, or puts it behind a login, is rolled back. The failure prints the line
    ``changed_pages`` for the application's entry, which lets that one release pass.
  - >-
    app - a rollout requests pages that visitors have asked for, without their cookies and queries. List a path that
    must not be requested in ``test_release.exclude``. The upgrade releases each application with routes once.
minor_changes:
  - rollout - the report counts what visitors got at the edge, beside the probe's own requests.
  - test-release - the report names the pages that the old release fails in the copy, and a removed rare page passes.
bugfixes:
  - >-
    app - with ``strategy: stop_first``, the first member serves as soon as it has passed the replay, and no longer only
    after its whole gate. Its answers to visitors are compared too.
