---
# Each variable is documented in meta/argument_specs.yml.
probe_host: localhost
probe_python: "{{ ansible_playbook_python if probe_host == 'localhost' else '/usr/bin/python3' }}"
probe_address: "{{ lookup('novacorrente.platform._hosts', 'site address') }}"
probe_rates: {}
probe_budget: {}
probe_patience: 15
probe_baseline_seconds: 0
probe_max_seconds: 86400
probe_reports: "{{ lookup('novacorrente.platform.state', 'reports') }}/{{ rollout.run }}"
probe_events: []
probe_journals: {}
