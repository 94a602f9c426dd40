---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each variable is documented in meta/argument_specs.yml.
image_scan_gate: false
image_scan_severity: high
image_scan_unfixed: false
image_scan_unrated: true
image_scan_waivers: []
image_scan_signatures: []
image_scan_ignored: []
image_scan_architecture: amd64
image_scan_reports: "{{ lookup('novacorrente.platform.state', 'reports') }}/images"
image_scan_database: ~/.cache/novacorrente/advisories
image_scan_database_days: 7
image_scan_update_database: true
image_scan_alert_hours: 26
__image_scan_metrics: /var/lib/platform-reports/metrics
