---
# Runs the steps of the turn `rollout_planned` (plugin_utils/_rollout/turns.py), and what outcome.py decides after a failure.
- name: Take the turn
  # What the roles of tiers can read. A tier named by -e overrides `tier`, so this role uses `rollout_tier`.
  vars:
    __rollout_own: "{{ rollout_planned.parallel[inventory_hostname] if 'parallel' in rollout_planned else rollout_planned }}"
    rollout_turn: "{{ __rollout_own.revert if rollout_reverts | default(false) else __rollout_own }}"
    # Steps that run in parallel name no tier: Ansible runs an include once only for hosts whose items are equal.
    rollout_tier: "{{ rollout_do.tier if 'tier' in rollout_do else rollout_turn.tier }}"
    tier: "{{ rollout_tier }}"
    rollout_step: "{{ rollout_do.step }}"
    rollout_steps: "{{ rollout.plan.tiers[rollout_tier] }}"
    rollout_seen: "{{ rollout_turn.seen | default([]) }}"
    rollout_goes_back: "{{ rollout_turn.way in ['back', 'revert'] }}"
    rollout_only_reloads: "{{ rollout_do.reloads | default(false) }}"
    rollout_old_slot: "{{ platform_release.slot if rollout_turn.kind == 'rehearsal' else undef() if rollout_turn.kind == 'maintenance'
      else 'a' if rollout_switched.slot | default('') == 'b' else 'b' }}"
    platform_release: "{{ lookup('ansible.builtin.vars', (rollout_do.prefix if 'prefix' in rollout_do else rollout_turn.prefix) ~ '_release')
      | combine({'state': 'changed', 'release': rollout_turn.members[inventory_hostname].release} if rollout_planned.way == 'back' else {}) }}"
    platform_gate_hand_over: "{{ rollout_do.phase | default('') == 'before' }}"
    migrate_phase: "{{ rollout_do.migrate }}"
  block:
    - name: "Begin {{ rollout_turn.title if rollout_reverts | default(false) else rollout_planned.title }}"  # noqa name[template]
      ansible.builtin.set_fact:
        rollout_open: "{{ rollout_turn.subject }}"
        rollout_begun: "{{ now().timestamp() }}"
        rollout_switched: {}
        rollout_retired: {}
        rollout_renewed: {}

    - name: Run the steps
      ansible.builtin.include_tasks: "{{ rollout_do.do }}.yml"
      loop: "{{ rollout_turn.steps }}"
      loop_control: &steps {loop_var: rollout_do, label: "{{ rollout_do.tier | default('') }} {{ rollout_do.hook | default(rollout_do.do) }}"}

    - name: Record that the turn is done
      ansible.builtin.set_fact: &record
        rollout_next: "{{ __rollout_decision }}"
        rollout_outcomes: "{{ __rollout_decision.outcomes }}"
        rollout_problems: "{{ __rollout_decision.problems }}"
        rollout_times: "{{ __rollout_decision.times }}"
        rollout_open: ""
      vars: {__rollout_decision: "{{ lookup('novacorrente.platform.rollout', 'done') }}"}
  rescue:
    - name: Check whether the other hosts of the tier can be reached
      ansible.builtin.ping:
      delegate_to: "{{ item }}"
      loop: "{{ lookup('novacorrente.platform.rollout', 'suspects') }}"
      register: rollout_pinged
      failed_when: false

    - name: Decide what follows from the failure
      ansible.builtin.set_fact: *record
      vars: {__rollout_decision: "{{ lookup('novacorrente.platform.rollout', 'failed', checked=rollout_pinged.results | default([])) }}"}

    # Before the rollback, which removes the failed containers and their logs.
    - name: Collect diagnostics
      ansible.builtin.include_tasks: diagnose.yml
      loop: "{{ rollout_next.diagnose }}"
      loop_control: *steps

    - name: Leave nothing drained
      ansible.builtin.include_tasks: undrain.yml
      loop: "{{ rollout_next.undrain }}"
      loop_control: *steps

    - name: Roll the member back
      ansible.builtin.include_tasks: turn.yml
      when: rollout_next.revert
      vars: {rollout_reverts: true}
  always:
    - name: End what was temporary
      ansible.builtin.include_tasks: "{{ rollout_do.do }}.yml"
      loop: "{{ rollout_turn.always }}"
      loop_control: *steps
