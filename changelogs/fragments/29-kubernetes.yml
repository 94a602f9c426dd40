---
major_changes:
  - >-
    An entry of ``platform_apps`` can run on a Kubernetes cluster of ``platform_kubernetes``, with autoscaling by CPU or by queue length. It keeps the same
    playbooks, plan, report and rollback. See ``docs/guides/kubernetes.md``.
minor_changes:
  - http_gate - ``condition`` takes a JMESPath expression that a member's health document must meet.
