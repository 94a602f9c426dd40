---
__app_settings: "{{ lookup('novacorrente.platform.app', tier) }}"
__app_release: "{{ lookup('novacorrente.platform.app', tier, part='release') }}"
__app_files: "{{ __app_release.files }}"
__app_tier: "{{ __platform_catalog[tier] }}"
__app_edges: "{{ __platform_catalog.values() | selectattr('kind', 'eq', 'edge') | map(attribute='hosts') | flatten }}"
# A slot's server in the edge's HAProxy is this and the slot's name.
__app_server: "{{ __app_tier.backend.name }}/{{ inventory_hostname }}-"
# A host that did not answer is left as it is, where the policy allows that.
__app_others: "{{ __app_tier.hosts | reject('in', __app_silent + [inventory_hostname]) | list }}"
__app_silent: "{{ rollout.plan.tiers[tier].members | default({}) | dict2items | selectattr('value.state', 'eq', 'silent') | map(attribute='key') | list }}"

# What an error adds where the log has the pattern.
__app_hints:
  read-only file system|\bEROFS\b: >-
    The container's file system is read-only: list the directory in the key writable (empty at each start) or volumes (kept), or set read_only: false.
  permission denied|\bEACCES\b|must be (run as )?root|(run|started) as root: >-
    The container does not run as root: set the key user: root, or list the directory that it writes to in writable.
  operation not permitted|\bEPERM\b: >-
    The container has no capabilities: set the key user: root for those that a root user commonly needs, or list them in capabilities.

__app_job_files: >-
  {{ {'etc/systemd/system/platform-job-' ~ tier ~ '.service': lookup('ansible.builtin.template', 'units/job.service.j2'),
      'etc/systemd/system/platform-job-' ~ tier ~ '.timer': lookup('ansible.builtin.template', 'units/job.timer.j2'),
      'etc/platform-jobs/' ~ tier ~ '.json': {'schedule': __app_settings.due, 'time_zone': platform_time_zone, 'root': platform_root} | to_nice_json} }}
