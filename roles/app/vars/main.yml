---
__app_settings: "{{ lookup('novacorrente.platform._app', tier) }}"
__app_tier: "{{ __platform_catalog[tier] }}"
__app_others: "{{ __app_tier.hosts | reject('eq', inventory_hostname) | list }}"

# What an error adds where the log has the pattern.
__app_hints:
  read-only file system|\bEROFS\b: >-
    The container's file system is read-only: list the directory in the key writable (empty at each start) or volumes (kept), or set read_only: false.
  permission denied|\bEACCES\b|must be (run as )?root|(run|started) as root: >-
    The container does not run as root: set the key user: root, or list the directory that it writes to in writable.
    If it cannot read its own files, add `RUN chmod -R a+rX DIRECTORY` after the Dockerfile's COPY.
  database is locked|(acquire|obtain|get)\b.{0,40}\block\b|\bLOCK\b.{0,60}temporarily unavailable|lock file.{0,80}exists: >-
    The old release still has the volume open: set the key strategy: stop_first.
  operation not permitted|\bEPERM\b: >-
    The container has no capabilities: set the key user: root for those that a root user commonly needs, or list them in capabilities.

__app_timer_options:
  name: job-{{ tier }}
  program: job
  files_from: __app_job_files
  reactions:
    - paths: [^/etc/]
      command: [/usr/local/lib/platform/platform-job, enable, "{{ tier }}"]
      holds: [systemctl, is-active, --quiet, "platform-job-{{ tier }}.timer"]
__app_job_files: >-
  {{ {'etc/systemd/system/platform-job-' ~ tier ~ '.service': lookup('ansible.builtin.template', 'units/job.service.j2'),
      'etc/systemd/system/platform-job-' ~ tier ~ '.timer': lookup('ansible.builtin.template', 'units/job.timer.j2'),
      'etc/platform-jobs/' ~ tier ~ '.json':
        {'schedule': __app_settings.due, 'time_zone': __app_settings.time_zone, 'root': platform_root}
        | to_nice_json} }}
