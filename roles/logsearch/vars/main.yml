---
# SPDX-License-Identifier: GPL-3.0-or-later
__logsearch_start: usr/local/lib/platform/start_logsearch.sh
__logsearch_runs: systemctl is-enabled --quiet $0 && systemctl is-active --quiet $0
