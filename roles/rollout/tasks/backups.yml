---
# Holds the backups of the step's tiers, or resumes them. The mark on the backup host is a file whose time is its end, ten minutes ahead, so a run that dies
# holds nothing for longer. A tier whose last backup is older than a quarter of an hour gets no mark. A running backup may end first, for five minutes at most.
- name: "Have the backups wait for the rollout, or go on: {{ rollout_do.state }}"
  # By the shell, as an execution of the module costs the host a second.
  ansible.builtin.raw: "{{ 'cd ' ~ (__rollout_backup_home | quote) ~ '/sets 2>/dev/null || exit 0; ' ~ rollout_does[rollout_do.state] }}"
  delegate_to: "{{ __rollout_backup_host }}"
  register: rollout_backups
  when:
    - groups['backup'] | default([]) | length > 0
    # Who did not answer is not asked again: each time would cost the rollout its patience with the connection.
    - groups['all'] | map('extract', hostvars, 'rollout_unasked') | select('defined') | length == 0
  # Backups never keep a rollout from its way.
  failed_when: false
  ignore_unreachable: true
  changed_when: false
  vars:
    rollout_does:
      # First the marks, so that no other backup begins while one is awaited.
      held: >-
        for tier in {{ rollout_do.of | join(' ') }}; do
        test -z "$(find $tier.json -mmin -15 2>/dev/null)" || touch --date='+600 seconds' $tier.rollout; done;
        for tier in {{ rollout_do.of | join(' ') }}; do
        flock --wait={{ __rollout_backup_patience }} $tier.lock true || echo "A backup of $tier still runs. The rollout has waited for it, and goes on.";
        test ! -e $tier-base.lock || flock --nonblock $tier-base.lock true ||
        echo "A new base of $tier is being dumped. It is not waited for, and starts again where its member restarts."; done
      resumed: rm -f {{ rollout_do.of | map('regex_replace', '$', '.rollout') | join(' ') }}

- name: Note that the backup host does not answer
  ansible.builtin.set_fact:
    rollout_unasked: true
  when: rollout_backups is unreachable

- name: Say which backup still runs
  ansible.builtin.debug:
    msg: "{{ rollout_backups.stdout_lines }}"
  when: rollout_backups.stdout_lines | default([]) | length > 0
