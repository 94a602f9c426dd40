---
__app_settings: "{{ lookup('novacorrente.platform.app', tier) }}"
__app_release: "{{ lookup('novacorrente.platform.app', tier, part='release') }}"
__app_files: "{{ __app_release.files }}"
__app_tier: "{{ __platform_catalog[tier] }}"
__app_edges: "{{ __platform_catalog.values() | selectattr('kind', 'eq', 'edge') | map(attribute='hosts') | flatten if __app_tier.backend else [] }}"
# A slot's server in the edge's HAProxy is this and the slot's name.
__app_server: "{{ __app_tier.backend.name }}/{{ inventory_hostname }}-"
# With `rollout_old_slot` the member's other slot takes over. Otherwise both are emptied, and the other hosts take over.
__app_drained: "{{ [rollout_old_slot] if rollout_old_slot is defined and platform_release.starts_first else ['a', 'b'] }}"
# A canary that has failed stays drained until it is removed (`old_only`).
__app_undrained: "{{ [rollout_old_slot] if rollout_do.old_only | default(false) else ['a', 'b'] }}"
# Other applications and TCP connections are drained in the member's own proxy.
__app_drains_itself: "{{ __app_settings.called or __app_settings.tcp_ports | length > 0 }}"
__app_proxies: {a: "{{ tier }}-proxy-1", b: "{{ tier }}-b-proxy-1"}
# A host that did not answer is left as it is, where the policy allows that.
__app_others: "{{ __app_tier.hosts | reject('in', __app_silent + [inventory_hostname]) | list }}"
__app_silent: "{{ rollout.plan.tiers[tier].members | default({}) | dict2items | selectattr('value.state', 'eq', 'silent') | map(attribute='key') | list }}"

# What an error adds where the log has the pattern.
__app_hints:
  read-only file system|\bEROFS\b: >-
    The container's file system is read-only: list the directory in the key writable (empty at each start) or volumes (kept), or set read_only: false.
  permission denied|\bEACCES\b|must be (run as )?root|(run|started) as root: >-
    The container does not run as root: set the key user: root, or list the directory that it writes to in writable.
  database is locked|(acquire|obtain|get)\b.{0,40}\block\b|\bLOCK\b.{0,60}temporarily unavailable|lock file.{0,80}exists: >-
    The old release still has the volume open: set the key strategy: stop_first.
  operation not permitted|\bEPERM\b: >-
    The container has no capabilities: set the key user: root for those that a root user commonly needs, or list them in capabilities.

__app_job_files: >-
  {{ {'etc/systemd/system/platform-job-' ~ tier ~ '.service': lookup('ansible.builtin.template', 'units/job.service.j2'),
      'etc/systemd/system/platform-job-' ~ tier ~ '.timer': lookup('ansible.builtin.template', 'units/job.timer.j2'),
      'etc/platform-jobs/' ~ tier ~ '.json': {'schedule': __app_settings.due, 'time_zone': platform_time_zone, 'root': platform_root} | to_nice_json} }}
