---
# For a scheduled job. The timer starts whichever release is current.
- name: Schedule the job
  novacorrente.platform.files:
    name: job-{{ tier }}
    program: job
    files_from: __app_job_files
    reactions:
      - paths: [^/etc/]
        command: [/usr/local/lib/platform/platform-job, enable, "{{ tier }}"]
        holds: [systemctl, is-active, --quiet, "platform-job-{{ tier }}.timer"]
