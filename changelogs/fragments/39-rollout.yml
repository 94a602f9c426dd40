---
minor_changes:
  - An application on one host gets a canary. The new release shares real requests with the old one, and is rolled back if pages fail that work in the old
    one. The run says how many requests were compared. The proxy beside each application counts answers by page for that, so web applications get a new
    release in the next run.
  - The report of a rollout shows apart the failures that were there before the run, and those in an outage that the plan announced.
  - A run that stops lists the changes that it has not applied, and why.
  - A new application that fails no longer holds up the edge's other changes.
bugfixes:
  - A run in which requests fail unannounced no longer reports success. With a single edge host, any number of failures was allowed, even if the edge did not
    restart. The kinds of the data tiers may fail only while one of their tiers is being updated; ``unrelated`` in ``probe_budget`` allows more.
  - The plan announces the outage of an application that stops first on its only host.
  - The probe does not ask a new application before its route exists, and does not count the answers of another application.
