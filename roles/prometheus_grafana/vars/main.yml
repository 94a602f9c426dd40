---
# SPDX-License-Identifier: GPL-3.0-or-later
# A Grafana from its package gets the same files.
__prometheus_grafana_shared: "{{ role_path }}/../prometheus/templates/grafana/etc/grafana/provisioning"
