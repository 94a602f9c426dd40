---
# SPDX-License-Identifier: GPL-3.0-or-later
# Included by the role logstore, whose user and limits it shares.
- name: Write the services of VictoriaLogs and keep them running
  novacorrente.platform.files:
    directories:
      - {path: /var/log/platform/search, owner: "{{ __logstore_user }}", mode: "0700"}
    extra_files:
      - {path: "{{ __logsearch_start }}", src: "{{ role_path }}/files/start_from_image.sh"}
    reactions:
      - paths: [/platform-logsearch]
        command: [/bin/sh, "/{{ __logsearch_start }}",
                  platform-logsearch, "{{ platform_images.logsearch }}", /victoria-logs-prod]
        holds: [/bin/sh, -c, "{{ __logsearch_runs }}", platform-logsearch.service]
      - paths: [log-index]
        command: [/bin/sh, -c, "systemctl enable $0 && systemctl restart $0",
                  platform-watch-log-index.service]
        holds: [/bin/sh, -c, "{{ __logsearch_runs }}", platform-watch-log-index.service]
