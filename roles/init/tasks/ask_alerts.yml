---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask for an alert channel
  ansible.builtin.pause:  # noqa no-prompting -- each question has a variable, and none is asked without a terminal
    prompt: Incoming webhook of the chat that gets alerts (blank for none)
    echo: false
  register: __init_chat
  no_log: true
  when:
    - hostvars[inventory_hostname].init_hosts is not defined
    - hostvars[inventory_hostname].init_alert_chat is not defined
    - not lookup('ansible.builtin.env', 'PLATFORM_ALERT_CHAT')

- name: Use the channel
  ansible.builtin.set_fact:
    init_alert_chat: "{{ __init_chat.user_input | default(init_alert_chat, true) }}"
  no_log: true
