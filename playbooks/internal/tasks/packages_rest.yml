---
# SPDX-License-Identifier: GPL-3.0-or-later
# After packages.yml. All units of these packages get their settings first, so systemd need not reload for each.
- name: Begin to install the packages of monitoring and backups
  novacorrente.platform._rollout_run:
    {do: install_ahead, roles: [tls, prometheus, logstore, backup], listed: later_packages}
  environment: {SYSTEMD_OFFLINE: "1"}
  when: __host_ahead is defined
  # The roles repeat what fails.
  failed_when: false
