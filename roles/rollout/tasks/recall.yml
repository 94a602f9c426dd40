---
# Reads what the member of `rollout_tier` runs and ran, into the fact that staging would set.
- name: Ask the host
  block:
    - name: Read the releases of the member
      novacorrente.platform.release: {state: reported, tier: "{{ rollout_tier }}", root: "{{ platform_root }}"}
      register: rollout_recalled
  rescue:
    - name: Record the failure
      ansible.builtin.include_tasks: failed.yml

- name: Hand them to the rollout
  ansible.builtin.set_fact:
    "{{ __platform_catalog[rollout_tier].prefix }}_release": "{{ rollout_recalled }}"  # noqa var-naming[no-jinja]
