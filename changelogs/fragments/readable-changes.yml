---
minor_changes:
  - A warning of validation is shown in full once in each checkout, and by its code in later runs.
  - A plan words a changed list as ``adds [a] and drops [b]``, and a new or removed key as ``set to a`` or ``removed``.
  - release, rollout_plan - return ``changes``, with a full and a short wording of each. A plan also has ``notes``.
  - progress callback - prints the same lines as a deployment, without a member's position and the estimated time left.
  - A secret is replaced by ``<secret>`` in the output of builds and of certbot too. Validation and the logs of copies
    also hide values of fewer than six characters.
