---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes this host's turn of `rollout_planned`. Every host of the play passes every turn, which keeps them in step.
- name: Take the turn
  ansible.builtin.import_tasks: steps.yml
  # What hooks can read. A tier named by -e overrides `tier`, so this role uses `rollout_tier`.
  vars:
    rollout_tier: "{{ rollout_do.tier | default(rollout_planned.turn.tier) }}"
    tier: "{{ rollout_tier }}"
    rollout_step: "{{ rollout_do.step }}"
    rollout_steps: "{{ rollout.plan.tiers[rollout_tier] }}"
    rollout_goes_back: "{{ rollout_do.back }}"
    rollout_old_slot: "{{ lookup('novacorrente.platform._rollout', 'old_slot') or undef() }}"
    platform_release: "{{ lookup('novacorrente.platform._rollout', 'release') }}"
    platform_gate_hand_over: "{{ rollout_do.phase | default('') == 'before' }}"
    migrate_phase: "{{ rollout_do.migrate }}"
