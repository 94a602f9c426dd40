---
# Deploys the whole platform. It is safe to run at any time, and changes only what differs from the inventory.
# With `platform_make_missing` it first creates the secrets that the inventory lacks, and does what `images.yml` does.
# It never replaces a secret, and creates none that deployed hosts may depend on. Commit the vault and the lock file.
# A job of CI or AWX cannot keep these files, and stops if it would have to write one.
# Options:
# - `deploy_app`: deploy only this application. If another one has to change too, the plan says why.
# - `deploy_overwrite`: `true` deploys this checkout although it lacks what was deployed last.
# - `leave_data`: applications that may stop using their present database, bucket or volume, separated by commas. Nothing is deleted.
# - `forget_data`: former applications whose data you have removed. Their data is no longer listed or backed up.
# - `resume_apps`: applications to start although a restore of their data has not ended, or `all`.
# - `test_release_skip`: `true` deploys a release without the test that its application requires.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Create the missing secrets and images
  import_playbook: internal/make_missing.yml

- name: Deploy in a single task if the hosts are set up
  hosts: "{{ lookup('novacorrente.platform.hosts', 'at once') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: {options_no_tier: &no_tier "this playbook is about all tiers, and rolling_update.yml updates one"}
  tasks:
    - name: Deploy if the hosts are set up
      novacorrente.platform.rollout_run: {do: at_once, invocation: "{{ lookup('novacorrente.platform.invocation') }}"}
      register: __at_once
      run_once: true

    - name: Keep the run's name and plan for later plays
      ansible.builtin.set_fact: {rollout: "{{ __at_once }}"}
      run_once: true
      when: __at_once.run is defined

- name: Skip the other plays if that has deployed
  hosts: "{{ lookup('novacorrente.platform.hosts', 'skip the rest') }}"
  gather_facts: false
  tasks: []

- name: Validate the inventory and the hosts
  import_playbook: validate.yml
  vars: {__validate_deploys: true}

- name: Check new images
  import_playbook: internal/image_gate.yml

- name: Announce the applications that will be removed from clusters
  import_playbook: internal/cluster_leftovers.yml

- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_no_tier: *no_tier, rollout_deploys: true}

- name: Follow a change of address
  import_playbook: internal/address.yml

- name: Record the data that lose their application
  import_playbook: internal/former.yml

- name: Provide certificates, the operating system, Docker, the registry and monitoring
  import_playbook: internal/hosts.yml
  vars: {__is_site: true}

- name: Announce the applications that will be removed
  import_playbook: internal/leftovers.yml

- name: Prepare all members and plan the rollout
  import_playbook: internal/prepare.yml
  vars: {__is_site: true}

- name: Roll the tiers
  import_playbook: internal/roll.yml

- name: End the maintenance page of a restore
  import_playbook: internal/resume.yml

- name: Restrict pods to the edge
  import_playbook: internal/restrict_pods.yml

- name: Remove the applications that the inventory no longer has
  import_playbook: internal/remove_apps.yml

- name: Provide the public certificates and the backups
  import_playbook: internal/finish.yml

- name: Report and release the lock
  import_playbook: internal/close.yml

- name: Record what the run has converged
  hosts: "{{ lookup('novacorrente.platform.hosts', 'unrecorded') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Record the inputs and the state of the host
      novacorrente.platform.rollout_run: {do: converged}

- name: Give later plays their hosts again
  hosts: "{{ lookup('novacorrente.platform.hosts', 'go on') }}"
  gather_facts: false
  tasks: []
