---
- name: Work out the objects
  ansible.builtin.set_fact:
    __awx: "{{ __awx_settings | novacorrente.platform._awx_objects(__awx_templates, __awx_questions, checks=true) }}"
  no_log: "{{ __awx_no_log }}"

- name: Refuse settings and inventories that cannot work
  ansible.builtin.fail:
    msg: "{{ ['Nothing was changed.'] + __awx.problems }}"
  when: __awx.problems | length > 0

- name: Keep the warnings for the end
  ansible.builtin.set_fact: {__awx_warnings: "{{ __awx.warnings }}"}

- name: Check that the collection awx.awx is installed
  ansible.builtin.fail:
    msg: "Nothing was changed. This playbook needs the collection awx.awx. Install it: ansible-galaxy collection install awx.awx:==24.6.1"
  when: query('community.general.collection_version', 'awx.awx') == [none]

- name: Read the organization, its notifications and its job templates
  ansible.builtin.uri:
    url: "{{ __awx.url }}/api/v2/{{ item.path }}/?{{ item.query | urlencode }}"
    headers: {Authorization: "Bearer {{ awx_token }}"}
    validate_certs: "{{ awx_validate_certs }}"
    follow_redirects: none
    use_netrc: false
  loop: "{{ __awx.queries }}"
  register: __awx_read
  check_mode: false
  failed_when: false
  no_log: "{{ __awx_no_log }}"

- name: Check that AWX accepts the token
  ansible.builtin.fail:
    msg: >-
      Nothing was changed. {{ __awx.url }} did not answer as the API of AWX does. Check awx_url and awx_token.
      {{ __awx_refused[0].msg | default('') | replace(awx_token, '********') }}
  when: __awx_refused | length > 0
  vars:
    __awx_refused: "{{ __awx_read.results | rejectattr('json.results', 'defined') }}"

- name: Check that the organization exists
  ansible.builtin.fail:
    msg: Nothing was changed. awx_organization is {{ awx_organization }}; AWX has no such organization, or the token's user may not see it.
  when: __awx_read.results[0].json.results | length == 0

- name: Check that the other credentials exist
  ansible.builtin.fail:
    msg: >-
      Nothing was changed. awx_environments has the credentials {{ __awx_unknown | join(', ') }}.
      Each has to be the name of exactly one credential in AWX that the token's user may use.
  when: __awx_unknown | length > 0
  vars:
    __awx_unknown: "{{ __awx_read.results | selectattr('item.path', 'eq', 'credentials')
      | rejectattr('json.count', 'eq', 1) | map(attribute='item.query.name') }}"

- name: Keep the credentials that were attached in AWX
  ansible.builtin.set_fact:
    __awx: "{{ __awx_settings | novacorrente.platform._awx_objects(__awx_templates, __awx_questions,
      stored=__awx_read.results | map(attribute='json.results') | flatten) }}"
  no_log: "{{ __awx_no_log }}"

# Included, so that Ansible looks for awx.awx only after the check above.
- name: Create the objects
  ansible.builtin.include_tasks: objects.yml

- name: Say where the daily templates are
  ansible.builtin.debug:
    msg: "The daily templates: {{ __awx.url }}/#/templates?template.labels__name__icontains=daily"

- name: Warn of what the inventories need
  ansible.builtin.debug:
    msg: "{{ __awx_warnings }}"
  when: __awx_warnings | length > 0

- name: Warn of jobs that would log in as root
  ansible.builtin.debug:
    msg: >-
      Jobs in {{ __awx.without_user | map(attribute='name') | join(', ') }} log in as root, which the hosts refuse,
      unless the inventory sets ansible_user. Set ssh_user in awx_environments.
  when: __awx.without_user | length > 0

- name: Report what check mode left out
  ansible.builtin.debug:
    msg: Some objects do not exist yet. The objects that follow them were not compared, and may be created or changed too.
  when: __awx_incomplete
