---
argument_specs:
  # Not `main`: playbooks/validate.yml checks them once a run.
  variables:
    short_description: Take members to another release without a user noticing
    description:
      - Runs the steps of a rollout for all tiers. The playbooks include its task files; the role does nothing by itself.
    options:
      rollout_keeper:
        description:
          - The only host that keeps the platform's lock. By default three hosts keep it, of which two must answer.
          - On a platform of one or two hosts, the default is the first of group C(ops), or of all.
        type: str
      rollout_accept_outages:
        type: list
        elements: str
        default: All tiers with one member
        description:
          - Tiers that may restart although they have only one member. The plan announces the outage instead of
            refusing it.
      rollout_policy:
        description:
          - What a gate does with findings. V(strict) tolerates none, V(no_worse) tolerates those that were there before the rollout, V(forced)
            tolerates what a person may overrule and needs O(rollout_forced_because). Empty is V(strict).
        type: str
        choices: ["", strict, no_worse, forced]
        default: strict
      rollout_forced_because:
        description: Why policy V(forced) is used.
        type: str
        default: ""
      rollout_gate_interval:
        description: >-
          Seconds between two polls of a healthy cluster. Unless you set it,
          a gate that may end early polls twice a second.
        type: float
        default: 2.0
      rollout_gate_healthy_time:
        description: >-
          Seconds for which a member that came back must be healthy without a break before the next one goes.
          The collection's own gates end as soon as they have enough evidence, unless C(platform_canary_requests) is 0.
        type: float
        default: 30.0
      rollout_gate_deadline:
        description: Seconds within which a member must have become healthy; a recovery that advances may take longer.
        type: float
        default: 300.0
      rollout_recovery_point_seconds:
        description: >-
          How long a rollout waits for the recovery point of an application. It then stops before the migration.
          With 0 it makes none.
        type: int
        default: 14400
      rollout_start_deadline:
        description: >-
          Seconds within which a new release must have started. A database that recovers from its log opens no port until it is done; a release that is not up
          by then is rolled back.
        type: int
        default: 900
      rollout_probe:
        description: Whether a client outside of the platform measures during a rollout what users would notice. The run fails if that exceeds the budget.
        type: bool
        default: true
      rollout_parallel:
        description: >-
          Whether independent applications are updated at the same time, whether the members after a canary change
          together, and whether new tiers start together.
        type: bool
        default: true
      rollout_reports:
        description: Directory on the controller for the diagnostics of a failure. Beside the probe's reports, if the inventory says where these are.
        type: path
        default: "{{ probe_reports | default(lookup('novacorrente.platform.state', 'reports') ~ '/' ~ rollout.run) }}"
      rollout_smtp_ca_file:
        type: str
        default: ""
        description: File on the controller with the certificates that the mail server's own is checked with. Empty uses the system's.
