---
# Tells people how a rollout goes, from the controller. A channel that does not answer is said and stops nothing; addresses are secrets.
- name: Tell it by webhook
  ansible.builtin.uri:
    url: "{{ item.url }}"
    method: POST
    body_format: json
    body: "{{ item.body }}"
    status_code: "{{ range(200, 300) | list }}"
    timeout: 10
  loop: "{{ rollout_channels | selectattr('url') }}"
  register: rollout_notified
  failed_when: false
  no_log: true
  run_once: true
  delegate_to: localhost
  become: false
  vars: &here
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    rollout_run: "{{ (rollout | default({})).run | default('') }}"
    rollout_title: "[{{ platform_name }}] rollout {{ [rollout_run, notify_event | replace('_', ' ')] | select | join(' ') }}"
    rollout_chat: "*{{ rollout_title }}*\n{{ notify_text }}"
    rollout_channels:
      - name: webhook
        url: "{{ platform_alert_webhook_url }}"
        # Slack reads <!channel> and <url|text> as markup.
        body: {text: "{{ rollout_chat | replace('&', '&amp;') | replace('<', '&lt;') | replace('>', '&gt;') }}"}
      - name: platform_alert_url
        url: "{{ platform_alert_url }}"
        body: {platform: "{{ platform_name }}", run: "{{ rollout_run }}", event: "{{ notify_event }}", text: "{{ notify_text }}"}

- name: Tell it by e-mail
  novacorrente.platform.alert_mail:
    host: "{{ platform_alert_smtp_host }}"
    port: "{{ platform_alert_smtp_port }}"
    security: "{{ platform_alert_smtp_security }}"
    ca_file: "{{ rollout_smtp_ca_file | default(omit, true) }}"
    domain: "{{ platform_domain }}"
    username: "{{ platform_alert_smtp_username | default(omit, true) }}"
    password: "{{ platform_alert_smtp_password | default(omit, true) }}"
    sender: "{{ platform_alert_email_from }}"
    to: "{{ platform_alert_email_to }}"
    subject: "{{ rollout_title }}"
    body: "{{ notify_text }}"
    timeout: 10
  when: platform_alert_smtp_host | length > 0 and platform_alert_email_to | length > 0
  register: rollout_mailed
  failed_when: false
  no_log: true
  run_once: true
  delegate_to: localhost
  become: false
  vars: *here

- name: Say who could not be told
  ansible.builtin.debug:
    msg: >-
      Nobody was told by {{ rollout_silent | join(' and ') }} that the rollout has {{ notify_event | replace('_', ' ') }}.
      {{- ' ' ~ rollout_mailed.msg if rollout_mailed.msg is defined else '' }}
  when: rollout_silent | length > 0
  run_once: true
  vars:
    rollout_tried: "{{ rollout_notified.results | rejectattr('skipped', 'defined') | map(attribute='item.name') | list }}"
    rollout_reached: >-
      {{ rollout_notified.results | selectattr('status', 'defined') | selectattr('status', 'in', range(200, 300)) | map(attribute='item.name') | list }}
    rollout_silent: >-
      {{ rollout_tried | difference(rollout_reached)
         + (['e-mail'] if rollout_mailed is not skipped and rollout_mailed.refused | default('all') != [] else []) }}
