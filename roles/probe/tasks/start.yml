---
# Starts the probe, for one host of a play. It goes on by itself until tasks/stop.yml, or a minute after the playbook has ended.
- name: Start the probe
  delegate_to: "{{ probe_host }}"
  become: false
  # Or the host for which this runs would be taken for lost.
  ignore_unreachable: true
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ probe_python }}"
  block:
    - name: Bring the client to its host
      ansible.builtin.copy:
        src: "{{ item }}"
        dest: "{{ __probe_directory }}/"
        mode: "0644"
      loop: [client.py, assets.py, stop.py]
      when: probe_host != 'localhost'

    # Passwords go by standard input, to no file.
    - name: Start the client
      novacorrente.platform.probe_program:
        argv: ["{{ probe_python }}", "{{ __probe_programs }}/client.py", start]
        stdin: "{{ __probe_config | to_json }}"
      environment: "{{ __platform_tunnel_environment if probe_host == 'localhost' else {} }}"
      register: __probe_started
      changed_when: true
      failed_when: false
      no_log: "{{ platform_secure_logging }}"
      vars:
        __probe_config: >-
          {{ __probe_systems | combine({'directory': __probe_directory, 'rates': __probe_plan.rates, 'http': __probe_plan.http,
             'url': 'https://' ~ platform_domain, 'address': probe_address, 'tls_name': __platform_edge_tls_name,
             'ca': platform_ca_certificate, 'patience': probe_patience | int, 'max_seconds': probe_max_seconds | int}) }}

    - name: End with an error where it did not start
      ansible.builtin.fail:
        msg: "{{ probe_host ~ ' cannot be reached.' if __probe_started is unreachable else __probe_started.stderr | default(__probe_started.msg, true) }}"
      when: __probe_started is unreachable or __probe_started.rc | default(1) != 0

    - name: Say what is not measured yet
      ansible.builtin.debug:
        msg: >-
          Measured from its first success on: {{ __probe_waiting.items() | map('join', ' (') | map('regex_replace', '$', ')') | join(', ') }}.
      when: __probe_waiting | length > 0
      vars:
        __probe_waiting: "{{ (__probe_started.stdout | from_json).waiting }}"

    - name: Watch the platform as it is
      ansible.builtin.wait_for:
        timeout: "{{ __probe_baseline }}"
      when: __probe_baseline | int > 0
