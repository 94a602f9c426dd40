---
# SPDX-License-Identifier: GPL-3.0-or-later
# The fact `app_kubernetes_left` has what finish_clusters.yml will remove.
- name: Ask the clusters which applications they have
  become: false
  any_errors_fatal: true
  block:
    - name: List the applications that the inventory no longer has there
      novacorrente.platform._kubernetes_release: {state: leftovers, cluster: "{{ item }}"}
      loop: "{{ handed.clusters }}"
      register: __cluster_asked

    - name: Refuse settings that would hide data
      ansible.builtin.fail:
        msg: Nothing was changed. {{ __cluster_refusals | join(' ') }}
      when: __cluster_refusals | length > 0
      vars:
        __cluster_refusals: "{{ __cluster_asked.results | map(attribute='refusals') | flatten }}"

    - name: Note the applications, and those to remove
      ansible.builtin.set_fact:
        app_kubernetes_running: "{{ __cluster_asked.results | items2dict(key_name='item', value_name='records') }}"
        app_kubernetes_left: "{{ __cluster_asked.results | map(attribute='leftovers') | flatten }}"

    - name: Say what is removed after the rollout
      ansible.builtin.debug:
        msg: "{{ item.name }}: removed from the cluster {{ item.cluster }}. The data stay."
      loop: "{{ app_kubernetes_left | rejectattr('warning') }}"
      loop_control: {label: "{{ item.name }}"}
