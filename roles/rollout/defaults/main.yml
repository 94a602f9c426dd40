---
# Each variable is documented in meta/argument_specs.yml.
rollout_policy: strict
rollout_accept_outages: "{{ lookup('novacorrente.platform._hosts', 'single tiers') }}"
rollout_forced_because: ""
rollout_gate_interval: 2.0
rollout_gate_healthy_time: 30.0
rollout_gate_deadline: 300.0
rollout_recovery_point_seconds: 14400
rollout_start_deadline: 900
rollout_probe: true
rollout_parallel: true
rollout_reports: "{{ probe_reports | default(lookup('novacorrente.platform.state', 'reports') ~ '/' ~ rollout.run) }}"
rollout_smtp_ca_file: ""
