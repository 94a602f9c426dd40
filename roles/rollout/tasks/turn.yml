---
# Runs this host's steps of `rollout_planned` (plugins/plugin_utils/_rollout/steps.py), and what outcome.py decides after a failure.
# Every host of the play passes every turn, which keeps them in step.
- name: End the play after a failure
  ansible.builtin.meta: end_play
  when: not rollout_renews | default(false) and rollout_reverts is undefined and not lookup('novacorrente.platform.rollout', 'due')

- name: Take the turn
  # What the roles of tiers can read. A tier named by -e overrides `tier`, so this role uses `rollout_tier`.
  vars:
    __rollout_own: "{{ rollout_planned.turns[inventory_hostname] }}"
    rollout_turn: "{{ __rollout_own.revert if rollout_reverts | default(false) else __rollout_own }}"
    rollout_tier: "{{ rollout_do.tier if 'tier' in rollout_do else rollout_turn.tier }}"
    tier: "{{ rollout_tier }}"
    rollout_step: "{{ rollout_do.step }}"
    rollout_steps: "{{ rollout.plan.tiers[rollout_tier] }}"
    rollout_seen: "{{ rollout_turn.seen }}"
    rollout_goes_back: "{{ rollout_turn.way in ['back', 'revert'] }}"
    rollout_only_reloads: "{{ rollout_do.reloads | default(false) }}"
    rollout_old_slot: "{{ platform_release.slot if rollout_turn.kind == 'rehearsal' else undef() if rollout_turn.kind == 'maintenance'
      else 'a' if rollout_switched.slot | default('') == 'b' else 'b' }}"
    platform_release: "{{ lookup('ansible.builtin.vars', (rollout_do.prefix if 'prefix' in rollout_do else rollout_turn.prefix) ~ '_release')
      | combine({'state': 'changed', 'release': rollout_turn.members[inventory_hostname].release} if __rollout_own.way == 'back' else {}) }}"
    platform_gate_hand_over: "{{ rollout_do.phase | default('') == 'before' }}"
    migrate_phase: "{{ rollout_do.migrate }}"
  block:
    - name: Run the steps
      ansible.builtin.include_tasks: "{{ rollout_do.file }}"
      loop: "{{ lookup('novacorrente.platform.rollout', 'steps') }}"
      loop_control: &steps {loop_var: rollout_do, label: "{{ rollout_do.title }}"}
  rescue:
    - name: Check whether the other hosts of the tier can be reached
      ansible.builtin.ping:
      delegate_to: "{{ item }}"
      loop: "{{ lookup('novacorrente.platform.rollout', 'suspects') }}"
      register: rollout_pinged
      failed_when: false

    - name: Decide what follows from the failure
      novacorrente.platform.rollout_step: {do: decide, checked: "{{ rollout_pinged.results | default([]) }}"}
      register: rollout_next

    # Before the rollback, which removes the failed containers and their logs.
    - name: Collect diagnostics
      ansible.builtin.include_tasks: diagnose.yml
      loop: "{{ rollout_next.diagnose }}"
      loop_control: *steps

    - name: Leave nothing drained
      ansible.builtin.include_tasks: undrain.yml
      loop: "{{ rollout_next.undrain }}"
      loop_control: *steps

    - name: End what was temporary
      ansible.builtin.include_tasks: "{{ rollout_do.file }}"
      loop: "{{ [] if rollout_next.revert else rollout_next.always }}"
      loop_control: *steps

    - name: Roll the member back
      ansible.builtin.include_tasks: turn.yml
      when: rollout_next.revert
      vars: {rollout_reverts: true}
