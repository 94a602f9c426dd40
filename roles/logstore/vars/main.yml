---
# SPDX-License-Identifier: GPL-3.0-or-later
__logstore_packages: [rsyslog, rsyslog-relp]
__logstore_stores: "{{ __platform_catalog.logstore.hosts | default([]) | sort | novacorrente.platform.members(hostvars, 2514) }}"
# A dry run on a bare host has not made the user.
__logstore_user: "{{ 'root' if ansible_check_mode and __logstore_account | default({}) is changed else 'platform-logs' }}"
__logstore_later_packages:
  names: "{{ __logstore_packages if 'logstore' in __platform_catalog else [] }}"
  idle: {rsyslog: [rsyslog.service]}
