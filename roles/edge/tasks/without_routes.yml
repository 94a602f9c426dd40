---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stages the release again, without the routes of the new applications `rollout_do.unrouted`.
- name: Read the routes that the member serves
  ansible.builtin.slurp:
    src: "{{ __edge_root }}/current/config/nginx/routes.json"
  register: __edge_served
  # Releases before format 3 do not have the file.
  failed_when: false

- name: Leave the new routes out, unless one of them is moving from another application
  when:
    - __edge_served.content is defined
    - __edge_routing.routes | dict2items | selectattr('key', 'in', rollout_do.unrouted) | map(attribute='value') | flatten
      | intersect(__edge_served.content | b64decode | from_json) | length == 0
  block:
    - name: Stage the release without them
      ansible.builtin.include_tasks: main.yml
      vars: {__edge_unrouted: "{{ rollout_do.unrouted }}"}

    - name: Record that the member is staged again
      ansible.builtin.set_fact: {rollout_restaged: "{{ edge_release.state is defined }}"}  # noqa var-naming[no-role-prefix]
