---
# For a scheduled job. The timer starts whichever release is current.
- name: Schedule the job
  novacorrente.platform.files:
    name: job-{{ tier }}
    extra_files: [{path: usr/local/lib/platform/platform-job, src: "{{ role_path }}/files/platform_job.py"}]
    files_from: __app_job_files
    modes: {usr/local/lib/platform/platform-job: "0755"}
    reactions:
      - paths: [^/etc/]
        command: [/usr/local/lib/platform/platform-job, enable, "{{ tier }}"]
        holds: [systemctl, is-active, --quiet, "platform-job-{{ tier }}.timer"]
