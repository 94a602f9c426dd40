---
minor_changes:
  - site.yml skips the hosts and tiers whose inputs and live state are unchanged. ``platform_fast_path=false`` compares every file.
  - The output shows the plan, changes, errors and the recap. ``-v`` and ``--diff`` show every task, as does ``ANSIBLE_STDOUT_CALLBACK=default``.
  - The report of a rollout begins with its outcome, its cause and what was to change.
