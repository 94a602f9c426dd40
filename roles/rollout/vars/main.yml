---
# What went wrong, for a rescue; playbooks load this file by `vars_files`.
__rollout_cause: "{{ lookup('novacorrente.platform._rollout', 'cause') }}"
# Seconds for which a rollout waits for a running backup.
__rollout_backup_seconds: 300
