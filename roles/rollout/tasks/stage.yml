---
# A member that cannot be staged has no state, so the plan refuses. The run goes on to its end, and reports the cause there.
- name: Stage the member
  vars: {tier: "{{ rollout_do.tier }}"}
  module_defaults:
    novacorrente.platform.release:
      restarted_since: "{{ rollout.started | default(now().timestamp()) if rollout_do.tier == platform_restart else omit }}"
  block:
    # playbooks/validate.yml has checked the role's variables.
    - name: Stage the release
      ansible.builtin.include_role: {name: "{{ rollout_do.role }}", rolespec_validate: false}
  rescue:
    - name: Record that the member is not staged
      novacorrente.platform._rollout_run: {do: rescue, what: "{{ rollout_do.tier }} on {{ inventory_hostname }}"}

    - name: Record that the host has answered
      ansible.builtin.set_fact: {__rollout_failed: true}
      when: not ansible_failed_result.lost | default(false)
