---
# What went wrong, for a rescue; playbooks load this file by `vars_files`. A task in a loop has an answer for each item.
__rollout_answers: "{{ (ansible_failed_result.results | default([ansible_failed_result])) | selectattr('failed', 'defined') | selectattr('failed') | list }}"
__rollout_cause: "{{ (__rollout_answers or [ansible_failed_result]) | map(attribute='msg', default='no reason is known') | join('; ') }}"
# Seconds for which a rollout waits for a running backup.
__rollout_backup_seconds: 300
