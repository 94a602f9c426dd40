---
# SPDX-License-Identifier: GPL-3.0-or-later
# Included by objects.yml, whose module_defaults apply.
- name: Read the organization's users
  ansible.builtin.uri:
    url: "{{ __awx.url }}/api/v2/organizations/{{ __awx_read.results[0].json.results[0].id }}/users/?username__startswith=person_&page_size=200"
    headers: {Authorization: "Bearer {{ awx_token }}"}
    validate_certs: "{{ awx_validate_certs }}"
    follow_redirects: none
    use_netrc: false
  register: __awx_users
  check_mode: false
  no_log: "{{ __awx_no_log }}"

- name: Delete the users of people who were removed
  awx.awx.user:
    username: "{{ item }}"
    state: absent
  loop: "{{ __awx_unlisted | selectattr('last_name', 'eq', __awx_people_source) | map(attribute='username') | sort }}"

- name: Create the users
  awx.awx.user:
    username: "{{ item.name }}"
    last_name: "{{ __awx_people_source }}"
    password: "{{ item.password }}"
    organization: "{{ awx_organization }}"
    update_secrets: "{{ awx_update_secrets }}"
  loop: "{{ __awx.users }}"
  loop_control: {label: "{{ item.name }}"}
  register: __awx_made_users
  no_log: "{{ __awx_no_log }}"

- name: Create a team for each role
  awx.awx.team:
    name: "{{ item }}"
    organization: "{{ awx_organization }}"
  loop: "{{ __awx.teams }}"
  register: __awx_made_teams

- name: Give the teams their permissions and their members
  awx.awx.role:
    role: "{{ item.role }}"
    state: "{{ item.state | default('present') }}"
    teams: "{{ item.teams | default(omit) }}"
    users: "{{ item.users | default(omit) }}"
    target_teams: "{{ item.target_teams | default(omit) }}"
    job_templates: "{{ item.job_templates | default(omit) }}"
    workflows: "{{ item.workflows | default(omit) }}"
    lookup_organization: "{{ awx_organization }}"
  loop: "{{ [] if __awx_incomplete else __awx.grants }}"
  loop_control: {label: "{{ item.role }}: {{ (item.teams | default(item.target_teams))[0] }}"}

- name: Fail for the users whose inventory is unknown
  ansible.builtin.fail:
    msg: >-
      AWX is set up, but {{ __awx_unmarked | join(', ') }} can still log in. This inventory does not list them, and AWX
      does not say which one did. Run this playbook with their inventory, or delete them in AWX.
  when: __awx_unmarked | length > 0
  vars:
    __awx_unmarked: "{{ __awx_unlisted | rejectattr('last_name', 'match', 'of the inventory ')
      | map(attribute='username') }}"
