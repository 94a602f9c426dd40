---
# What went wrong, for a rescue; playbooks load this file by `vars_files`. A task in a loop has an answer for each item.
__rollout_answers: "{{ (ansible_failed_result.results | default([ansible_failed_result])) | selectattr('failed', 'defined') | selectattr('failed') | list }}"
__rollout_cause: "{{ (__rollout_answers or [ansible_failed_result]) | map(attribute='msg', default='no reason is known') | join('; ') }}"
# The host that makes the backups, and the directory of their sets.
__rollout_backup_host: "{{ groups['backup'] | default([inventory_hostname], true) | first }}"
__rollout_backup_home: "{{ hostvars[__rollout_backup_host].backup_directory
  | default(hostvars[__rollout_backup_host].platform_root | default('/srv/platform') ~ '/backup') }}"
# Seconds for which a rollout waits for a running backup. A rollback does not wait.
__rollout_backup_patience: "{{ 0 if rollout_do.hurried | default(false) or rollout.back_to | default('') else 300 }}"
# Whether the step asks if a tier's only member may stop, which the inventory allows.
__rollout_outage: "{{ rollout_do.phase == 'before' and rollout_tier in rollout_accept_outages and __platform_catalog[rollout_tier].hosts | length == 1 }}"
# What the step `rollout_do` asks of gates.
__rollout_question:
  phase: "{{ rollout_do.phase }}"
  target: "{{ omit if rollout_do.phase == 'final' else inventory_hostname }}"
  not_before: "{{ rollout_switched.begun | default(omit) if rollout_do.since | default('') == 'switch'
    else host_maintained.time if rollout_do.since | default('') == 'reboot' and host_reboot.rebooted | default(false) else omit }}"
  policy: "{{ 'forced' if __rollout_outage else rollout_policy }}"
  forced_because: "{{ rollout_forced_because or ('rollout_accept_outages names the tier' if __rollout_outage else '') }}"
  baseline: "{{ rollout_steps.baseline | default([]) }}"
  interval: "{{ rollout_gate_interval }}"
  successes: "{{ 1 if rollout_do.once | default(false) else omit }}"
  healthy_deadline: "{{ rollout_gate_deadline }}"
__rollout_timing:
  first answer: {min_healthy_time: 0}
  # After a reload nothing has started that could fall over later.
  gate after: {min_healthy_time: "{{ 0 if rollout_do.reloads | default(false) else rollout_gate_healthy_time | float }}"}
  canary:
    min_healthy_time: "{{ platform_canary_seconds }}"
    healthy_deadline: "{{ [platform_canary_patience | int, platform_canary_seconds | int + 1] | max }}"
    required: true
