---
# Runs a task file of the tier's role. A step that is `vital` does not ignore an unreachable host: the host leaves the run, and its turn stays open.
- name: Run the hook
  check_mode: "{{ ansible_check_mode or rollout_do.dry | default(false) }}"
  ignore_unreachable: "{{ not rollout_do.vital | default(false) }}"
  module_defaults:
    group/novacorrente.platform.gates: "{{ lookup('novacorrente.platform._rollout', 'question') if 'phase' in rollout_do else {} }}"
    # A server that is lost does not come up, and must not keep the rollout from its end.
    novacorrente.platform.haproxy_server: "{{ {'wait_up': false} if rollout_do.hurried | default(false) else {} }}"
  block:
    - name: "{{ rollout_do.title }}"
      ansible.builtin.include_role: {name: "{{ rollout_do.role }}", tasks_from: "{{ rollout_do.hook }}.yml", rolespec_validate: false}

- name: Report the result to the engine
  novacorrente.platform._rollout_step: {do: finish}
