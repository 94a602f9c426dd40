---
# SPDX-License-Identifier: GPL-3.0-or-later
# Tier descriptor: docs/reference/tier-descriptor.md.
title: self-healing
kind: service
order: 4
group: prometheus
enabled: {variable: platform_self_healing, default: false}
agent: {name: healer, port: 9111, purpose: reports of the healer, from: [platform], usages: [serverAuth, clientAuth]}
validation: {processes: [platform-watch]}
alerts:
  - alert: HealingGaveUp
    expr: max by (tier, member, service) (platform_healing_gave_up) == 1
    labels: {severity: critical}
    annotations: {summary: "Restarts have not helped {{ $labels.service }} of {{ $labels.tier }} on {{ $labels.member }}. It is no longer restarted."}
  - alert: HealingBlocked
    expr: max by (tier, member, service, reason) (platform_healing_blocked{reason!="gave_up"})
    for: 10m
    labels: {severity: warning}
    annotations: {summary: "{{ $labels.service }} of {{ $labels.tier }} on {{ $labels.member }} is unhealthy and not restarted. Reason: {{ $labels.reason }}."}
  - alert: MemberBehind
    expr: max by (tier, member) (platform_member_behind) == 1
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.tier }} on {{ $labels.member }} has missed a rollout and is stopped. Run corrente deploy."
  - alert: ReleaseWorse
    expr: max by (tier, how) (platform_release_worse) == 1
    labels: {severity: critical}
    annotations:
      summary: >-
        The new release of {{ $labels.tier }} {{ $labels.how }}, and the one before did not.
        Run corrente rollback {{ $labels.tier }}.
  - alert: SingletonDown
    expr: max by (tier) (platform_singleton_active) == 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.tier }} is a singleton and runs on no host. Run corrente deploy to move it."
  - alert: HealerStalled
    expr: max by (member) (up{job="hosts"} == 1 unless on (member) (time() - platform_healing_checked_timestamp_seconds < 300))
    for: 5m
    labels: {severity: warning}
    annotations: {summary: "The healer on {{ $labels.member }} does not check its containers."}
