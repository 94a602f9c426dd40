---
- name: Switch to the release
  novacorrente.platform.release:
    state: "{{ rollout_do.state }}"
    tier: "{{ rollout_tier }}"
    root: "{{ platform_root }}"
    release: "{{ platform_release.release }}"
    restarted_since: "{{ rollout.started if rollout_tier == platform_restart else omit }}"
    wait_timeout: "{{ rollout_start_deadline }}"
  register: rollout_switched

- name: Stop if the host was lost
  ansible.builtin.import_tasks: lost.yml
