---
# Ends the probe, writes the reports and sets `probe_report` on all hosts of the play. Works after a run that was killed, too.
- name: End the probe and write its report
  novacorrente.platform._probe_program:
    do: stop
    directory: "{{ __probe_directory }}"
    question: "{{ __probe_question }}"
  register: probe_report
  run_once: true
  delegate_to: "{{ probe_host }}"
  become: false
  vars: {ansible_become: false}
