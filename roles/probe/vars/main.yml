---
__probe_plan: "{{ __platform_catalog | novacorrente.platform.probe_plan(rates=probe_rates, budget=probe_budget) }}"

# Where the client writes. On another machine than the controller that is a directory of the user's own, from which the samples are fetched.
__probe_directory: "{{ probe_reports if probe_host == 'localhost' else '.novacorrente-probe/' ~ rollout.run }}"
__probe_client: "{{ role_path ~ '/files' if probe_host == 'localhost' else __probe_directory }}/client.py"

# How the client reaches each system. The role of a tier says so in templates/probe.yml.j2.
__probe_systems: "{{ query('ansible.builtin.template', *(__probe_plan.roles | map('regex_replace', '$', '/templates/probe.yml.j2')))
  | map('from_yaml') | combine }}"
