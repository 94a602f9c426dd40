---
minor_changes:
  - tls - a host asks the ACME server when to renew a public certificate (ARI), and so replaces one before it is
    revoked.
  - tls - ``tls_acme_renew_days`` is now 0 by default, which renews when a third of the lifetime is left. For
    certificates of 90 days that is 30 days, as before.
