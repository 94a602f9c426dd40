---
# Ends the probe, writes the reports and sets `probe_report` on all hosts of the play. Works after a run that was killed, too.
- name: End the probe and write its report
  run_once: true
  become: false
  # Of a lost probe_host people are told.
  ignore_unreachable: true
  vars:
    ansible_become: false
  block:
    - name: End the client
      novacorrente.platform.probe_program:
        argv: ["{{ probe_python }}", "{{ __probe_programs }}/stop.py", "{{ __probe_directory }}"]
      delegate_to: "{{ probe_host }}"
      register: __probe_ended
      changed_when: true
      vars:
        ansible_python_interpreter: "{{ probe_python }}"

    - name: Notice a probe that cannot be asked
      ansible.builtin.fail:
        msg: "{{ probe_host }} cannot be reached."
      when: __probe_ended is unreachable

    - name: Fetch what it has seen
      ansible.builtin.fetch:
        src: "{{ __probe_directory }}/samples.jsonl"
        dest: "{{ probe_reports }}/samples.jsonl"
        flat: true
      delegate_to: "{{ probe_host }}"
      when: probe_host != 'localhost'
      vars:
        ansible_python_interpreter: "{{ probe_python }}"

    - name: Write the report
      novacorrente.platform.probe_program:
        argv: ["{{ ansible_playbook_python }}", "{{ role_path }}/files/report.py"]
        stdin: "{{ __probe_question | to_json }}"
      register: __probe_written
      delegate_to: localhost
      changed_when: true
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        __probe_question:
          directory: "{{ probe_reports }}"
          run: "{{ rollout.run }}"
          platform: "{{ platform_name }}"
          outcome: "{{ __probe_outcome | default({}) }}"
          events: "{{ probe_events }}"
          journals: "{{ probe_journals }}"
          since: "{{ rollout.started }}"
          budget: "{{ __probe_plan.budget }}"
          limits: "{{ __probe_plan.limits }}"
          through: "{{ __probe_plan.through }}"
          new: "{{ __probe_plan.new }}"
          turns: "{{ __probe_turns | default([]) }}"
          rates: "{{ __probe_plan.rates }}"
          members: "{{ dict(__platform_hosts | novacorrente.platform.addresses(hostvars) | zip(__platform_hosts)) }}"

    - name: Hand over the report
      ansible.builtin.set_fact:
        probe_report: "{{ __probe_written.stdout | from_json }}"
