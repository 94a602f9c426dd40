---
# Each step has its own rescue, so that the other hosts know of a problem before their next step.
- name: Run the step, or record its problem
  block:
    - name: Run the step
      ansible.builtin.include_tasks: "{{ __postgresql_tasks }}"
  rescue:
    - name: Record the problem for the end of the run  # noqa var-naming[no-role-prefix] -- close.yml reads it
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems + ['postgresql on ' ~ inventory_hostname ~ ': ' ~ __rollout_cause] }}"
