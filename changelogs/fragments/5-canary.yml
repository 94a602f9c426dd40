---
minor_changes:
  - prometheus_gate - with C(fail_after) of a metric, a value that stays between good and bad for so many seconds is bad.
bugfixes:
  - rollout - a canary of the API that was 1.5 to 3 times as slow as the others, or failed 1 to 5 % of its requests, stopped the rollout and went on serving.
    It is taken back after three minutes.
