---
# Plans who changes, in which order, and why, from the fact `<prefix>_release` of each member. A refused plan changes nothing.
- name: Check the clusters that will change
  hosts: "{{ lookup('novacorrente.platform.rollout', 'preflight') | map(attribute='host') | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  # The plan refuses a tier whose gate gave no verdict.
  ignore_unreachable: true
  ignore_errors: true
  strategy: ansible.builtin.free
  module_defaults:
    group/novacorrente.platform.gates:
      phase: preflight
      required: false
      expect_version: "{{ rollout_do.version | default('') }}"
      # Members that still start, as after a power cut, have a minute to become healthy.
      successes: 1
      healthy_deadline: 60
      progress_deadline: 60
      hard_deadline: 60
  tasks:
    - name: Ask the gate, and who leads
      ansible.builtin.include_role: {name: "{{ rollout_do.role }}", tasks_from: "{{ rollout_do.hook }}.yml", rolespec_validate: false}
      loop: "{{ lookup('novacorrente.platform.rollout', 'preflight') | selectattr('host', 'eq', inventory_hostname) }}"
      loop_control: {loop_var: rollout_do, label: "{{ rollout_do.tier }} {{ rollout_do.hook }}"}
      vars: {tier: "{{ rollout_do.tier }}"}

- name: Plan the rollout
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  run_once: true  # noqa run-once -- no host is asked
  tasks:
    - name: Plan the rollout
      ansible.builtin.set_fact: {rollout: "{{ rollout | default({}) | combine({'plan': lookup('novacorrente.platform.rollout', 'plan')}) }}"}

    - name: Show who changes, in which order, and why
      ansible.builtin.debug: {msg: "{{ rollout.plan.table }}"}

    - name: Write the plan as JSON
      ansible.builtin.copy: {content: "{{ rollout.plan | to_nice_json }}\n", dest: "{{ plan_file }}", mode: "0644"}
      when: plan_file | default('') | length > 0
      check_mode: false
      delegate_to: localhost
      vars: {ansible_become: false, ansible_python_interpreter: "{{ ansible_playbook_python }}"}

- name: Make a dry run of what the members will have to do, and start the probe
  hosts: "{{ [lookup('novacorrente.platform.rollout', 'hosts', of='rehearsals'), lookup('novacorrente.platform.rollout', 'prober')] | select | join(',') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  strategy: ansible.builtin.free
  vars_files: [../../roles/rollout/vars/main.yml]
  tasks:
    - name: Make a dry run of the member's turn
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: turn.yml}
      loop: "{{ lookup('novacorrente.platform.rollout', 'turns', of='rehearsals') | selectattr('hosts', 'contains', inventory_hostname) }}"
      loop_control: {loop_var: rollout_planned, label: "{{ rollout_planned.title }}"}

    - name: Watch the platform from outside
      when: inventory_hostname == lookup('novacorrente.platform.rollout', 'prober')
      block:
        - name: Record that the rollout is watched
          ansible.builtin.set_fact: {rollout_watches: true}

        - name: Start the probe
          ansible.builtin.include_role: {name: novacorrente.platform.probe, tasks_from: start.yml, rolespec_validate: false}
      rescue:
        - name: Abort the rollout if the probe did not start
          ansible.builtin.set_fact:
            rollout_outcomes: "{{ rollout_outcomes | combine({'the probe': 'unclear'}) }}"
            rollout_problems: "{{ rollout_problems + ['The probe did not start, so nothing was rolled: ' ~ __rollout_cause
              ~ '\nFix that, or do without the probe by -e rollout_probe=false.'] }}"

- name: Begin the rollout
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  tasks:
    # A real run goes on to close.yml, which releases the lock.
    - name: End with an error where something speaks against the plan
      ansible.builtin.fail: {msg: "{{ lookup('novacorrente.platform.rollout', 'problems') }}"}
      when: plan_only | default(false) | bool and not lookup('novacorrente.platform.rollout', 'succeeded')
      run_once: true

    - name: End the play if nothing will change
      ansible.builtin.meta: end_play
      when: ansible_check_mode or plan_only | default(false) | bool or rollout.plan.changes == 0 or lookup('novacorrente.platform.rollout', 'stopped')

    - name: Notify people that a rollout begins
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: notify.yml}
      run_once: true
      when: "[platform_alert_webhook_url | default(''), platform_alert_url | default(''), platform_alert_smtp_host | default('')] is any"
      vars: {notify_event: started, notify_text: "{{ rollout.plan.text }}"}
