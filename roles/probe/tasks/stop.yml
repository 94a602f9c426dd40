---
# Ends the probe, writes the reports and sets `probe_report` on all hosts of the play. Works after a run that was killed, too.
- name: End the probe and write its report
  novacorrente.platform.probe_program:
    do: stop
    directory: "{{ __probe_directory }}"
    question:
      directory: "{{ probe_reports }}"
      run: "{{ rollout.run }}"
      platform: "{{ platform_name }}"
      outcome: "{{ __probe_outcome | default({}) }}"
      events: "{{ probe_events }}"
      journals: "{{ probe_journals }}"
      since: "{{ rollout.started }}"
      turns: "{{ __probe_turns | default([]) }}"
      members: "{{ dict(__platform_hosts | novacorrente.platform.addresses(hostvars) | zip(__platform_hosts)) }}"
  register: probe_report
  run_once: true
  delegate_to: "{{ probe_host }}"
  become: false
  vars: {ansible_become: false}
