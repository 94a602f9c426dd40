---
__probe_plan: >-
  {{ __platform_catalog | novacorrente.platform._probe_plan(
       rates=probe_rates, budget=probe_budget, planned=rollout.plan.tiers | default(__probe_unstarted | default({})),
       sessions=__probe_sessions,
       reaches_tcp=platform_s3_address | length > 0 or not edge_load_balancer_networks | default([])) }}
__probe_with_session: "{{ __platform_catalog.values() | selectattr('probe.session') | map(attribute='name') }}"
# They have passwords.
__probe_sessions: >-
  {{ dict(__probe_with_session | zip(query('novacorrente.platform._app', *__probe_with_session, part='probe_session')))
     if __probe_with_session else {} }}

# Where the client writes. On another machine than the controller that is a directory of the user's own, from which the samples are fetched.
__probe_directory: "{{ probe_reports if probe_host == 'localhost' else '.novacorrente-probe/' ~ rollout.run }}"
__probe_client:
  url: https://{{ platform_domain }}
  address: "{{ probe_address }}"
  tls_name: "{{ __platform_edge_tls_name }}"
  ca: "{{ platform_ca_certificate }}"
  patience: "{{ probe_patience | int }}"
  max_seconds: "{{ probe_max_seconds | int }}"
  sessions: "{{ __probe_sessions }}"
  maintenance_tokens: >-
    {{ dict(__probe_routed | zip(query('novacorrente.platform._app', *__probe_routed, part='maintenance_token'))) }}
__probe_routed: "{{ __probe_plan.http.values() | flatten | map(attribute='tier') | union(__probe_with_session) }}"

# How the client reaches each system. The role of a tier says so in templates/probe.yml.j2.
__probe_systems: "{{ query('ansible.builtin.template', *(__probe_plan.roles | map('regex_replace', '$', '/templates/probe.yml.j2')))
  | map('from_yaml') | combine if __probe_plan.roles else {} }}"

# No request passes through a job or a worker.
__probe_unasked: >-
  {{ __platform_catalog.values() | selectattr('backup.data_name') | rejectattr('ports') | rejectattr('routes')
     | map(attribute='name') }}
# Where members stop, the report compares the latency with that before. A release that starts beside the old one has its canary for that.
__probe_stopping: >-
  {{ rollout.plan.tiers | default({}) | dict2items | rejectattr('key', 'in', __probe_unasked) | map(attribute='value')
     | selectattr('roll') | rejectattr('starts_first')
     | map(attribute='members') | map('dict2items') | flatten | selectattr('value.state', 'eq', 'changed') | list }}
__probe_baseline: >-
  {{ [probe_baseline_seconds | int, 7 if __probe_stopping or __probe_hosts_change is defined else 0] | max }}
# For report.py.
__probe_question:
  directory: "{{ probe_reports }}"
  run: "{{ rollout.run }}"
  platform: "{{ platform_name }}"
  outcome: "{{ __probe_outcome | default({}) }}"
  events: "{{ probe_events }}"
  journals: "{{ probe_journals }}"
  since: "{{ rollout.started }}"
  turns: "{{ __probe_turns | default([]) }}"
  members: "{{ dict(__platform_hosts | novacorrente.platform.addresses(hostvars) | zip(__platform_hosts)) }}"
