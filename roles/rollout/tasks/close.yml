---
# Once a run, however it went.
- name: Release the platform's lock
  novacorrente.platform.rollout_lock:
    state: "{{ 'left' if rollout_outlived | default(false) else 'released' }}"
    root: "{{ rollout.keeper_root }}"
    run: "{{ rollout.run }}"
  delegate_to: "{{ rollout.keeper }}"
  changed_when: false
  # People have to be notified above all if the lock host is lost.
  ignore_unreachable: true

- name: Stop the probe and evaluate what it saw
  when: lookup('novacorrente.platform.rollout', 'prober') | length > 0
  block:
    - name: Stop the probe and write its report
      ansible.builtin.include_role: {name: novacorrente.platform.probe, tasks_from: stop.yml, rolespec_validate: false}
      vars:
        # The callback `progress` sets this to the file that it writes.
        probe_events: "{{ lookup('ansible.builtin.env', 'PLATFORM_PROGRESS_PATH') }}"
        __probe_outcome: "{{ lookup('novacorrente.platform.rollout', 'verdict') }}"
        __probe_turns: "{{ lookup('novacorrente.platform.rollout', 'times') }}"
        probe_journals: "{{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars, ['rollout_journal', 'stdout']) | map('default', ''))) }}"
  rescue:
    - name: Record that there is no report
      novacorrente.platform.rollout_step: {do: record, problem: "What users noticed is not known: {{ __rollout_cause }}"}

- name: Keep the reports on the platform
  novacorrente.platform.state:
    step: report
    reports: "{{ rollout_reports }}"
    run: "{{ rollout.run }}"
    root: "{{ hostvars[platform_state_hosts | first].platform_root | default('/srv/platform') }}"
  when: platform_state_hosts | length > 0
  delegate_to: "{{ platform_state_hosts | first | default(inventory_hostname) }}"
  failed_when: false
  ignore_unreachable: true

- name: Sum up the rollout
  novacorrente.platform.rollout_step: {do: close, report: "{{ probe_report | default({}) if lookup('novacorrente.platform.rollout', 'prober') else {} }}"}
  register: rollout_ending

- name: Add the rollout to the overview page
  ansible.builtin.include_role: {name: novacorrente.platform.prometheus, tasks_from: rollout.yml, rolespec_validate: false}
  when: platform_dashboards | bool and rollout_ending.notifies and groups['prometheus'] | default([]) | length > 0

- name: Notify people of the result
  ansible.builtin.include_tasks: notify.yml
  when: rollout_ending.notifies and [platform_alert_webhook_url, platform_alert_url, platform_alert_smtp_host] is any
  vars: {notify_event: "{{ rollout_ending.event }}", notify_text: "{{ rollout_ending.text }}"}

- name: End with an error where something went wrong
  ansible.builtin.fail: {msg: "{{ rollout_ending.findings }}"}
  when: rollout_ending.findings | length > 0
