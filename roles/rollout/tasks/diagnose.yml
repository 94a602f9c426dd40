---
# Logs, containers, journal, the host's state, and what the gate has seen while it waited, without secrets, in one file beside the report.
- name: Collect diagnostics
  block:
    - name: Collect the diagnostics on the host
      novacorrente.platform.diagnostics:
        tier: "{{ rollout_tier }}"
        root: "{{ platform_root }}"
        told: "{{ ansible_failed_result | default({}) | dict2items | selectattr('key', 'in', ['msg', 'reasons', 'observed', 'history']) | items2dict }}"
      register: rollout_diagnosed
      # A host writes what a module is given into its log, and this is cleaned of secrets only there.
      no_log: "{{ platform_secure_logging }}"

    - name: Fetch the diagnostics
      ansible.builtin.fetch:
        src: "{{ rollout_diagnosed.path }}"
        dest: "{{ rollout_reports }}/{{ rollout_tier }}-{{ inventory_hostname }}.tar.gz"
        flat: true
  rescue:
    - name: Go on without diagnostics
      ansible.builtin.debug:
        msg: "No diagnosis of {{ rollout_tier }} on {{ inventory_hostname }}: {{ ansible_failed_result.msg | default('no reason is known') }}"
