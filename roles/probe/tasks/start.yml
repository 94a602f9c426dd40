---
# Starts the probe, for one host of a play. It goes on by itself until tasks/stop.yml, or a minute after the playbook has ended.
- name: Start the probe
  novacorrente.platform._probe_program: {do: start, directory: "{{ __probe_directory }}", baseline: "{{ __probe_baseline }}"}
  delegate_to: "{{ probe_host }}"
  environment: "{{ __platform_tunnel_environment if probe_host == 'localhost' else {} }}"
  become: false
  vars: {ansible_become: false}
