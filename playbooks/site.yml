---
# Deploys the whole platform. It is safe to run at any time, and changes only what differs from the inventory.
# With `platform_make_missing` it first creates the secrets that the inventory lacks, and does what `images.yml` does.
# It never replaces a secret, and creates none that deployed hosts may depend on. Commit the vault and the lock file.
# A job of CI or AWX cannot keep these files, and stops if it would have to write one.
#
# Options:
# - `deploy_app`: deploy only this application. If another one has to change too, the plan says why.
# - `deploy_overwrite`: `true` deploys this checkout although it lacks what was deployed last.
# - `remove_apps`: applications that the inventory no longer has, separated by commas. Without it, none is removed.
# - `leave_data`: applications that may stop using their present database, bucket or volume, separated by commas. Nothing is deleted.
# - `forget_data`: former applications whose data you have removed. Their data is no longer listed or backed up.
# - `resume_apps`: applications to start although a restore of their data has not ended, or `all`.
# - `recovery_point_skip`: `true` migrates and starts a release even if no recovery point can be made before it.
# - `test_release_skip`: `true` deploys a release without the test that its application requires.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Create the missing secrets and images
  import_playbook: internal/make_missing.yml

- name: Validate, even if --tags leaves out the deployment
  import_playbook: internal/run.yml
  tags: [always]
  vars:
    rollout_sequence: validation
    rollout_hosts: "{{ 'nobody' if 'all' in ansible_run_tags | default(['all']) else 'all' }}"

# plugins/plugin_utils/_rollout/sequences/deployment.py has the sequence.
- name: Deploy
  import_playbook: internal/deploy.yml
  vars: {rollout_hosts: "{{ lookup('novacorrente.platform._state', 'complete') }}"}
