---
# SPDX-License-Identifier: GPL-3.0-or-later
# With platform_make_missing: creates the secrets that the inventory lacks, and builds and locks its images.
# A play has hosts only if there is work for it. The plays after it read the files that it has written.
- name: Find what the inventory lacks
  hosts: "{{ lookup('novacorrente.platform._hosts', 'none') }},{{ lookup('novacorrente.platform._state', 'missing') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Find the missing secrets and images
      novacorrente.platform._make_missing: {step: find}
      register: __missing
      run_once: true

- name: Create the missing secrets
  hosts: "{{ lookup('novacorrente.platform._state', 'missing secrets') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    # A wrong address or login would otherwise show as a host that does not answer.
    - name: Check the inventory of a first run
      when: not platform_images | default({})
      vars: {__validate_before_secrets: true, __validate_before_images: true}
      run_once: true
      block:
        - name: Check the inventory
          novacorrente.platform._validate: {online: false, fail: false}
          register: __first_checked

        - name: Report its errors
          novacorrente.platform._validate: {checked: "{{ __first_checked }}", preflight: {}}
          when: __first_checked.error_count > 0

    # By delegation, so that --limit hides no deployment.
    - name: Ask the hosts what is deployed
      novacorrente.platform._make_missing: {step: ask}
      loop: "{{ __missing.hosts }}"
      delegate_to: "{{ item }}"
      become: true
      run_once: true

    - name: Add the secrets to the vault
      novacorrente.platform._make_missing: {step: secrets}
      run_once: true

- name: Validate all but the images
  import_playbook: run.yml
  tags: [always]
  vars:
    rollout_sequence: validation
    rollout_hosts: "{{ lookup('novacorrente.platform._state', 'missing images') }}"
    __validate_before_images: true
    __validate_deploys: true

- name: Build and lock the images
  import_playbook: ../images.yml
  tags: [always]
  vars:
    __images_hosts: "{{ lookup('novacorrente.platform._state', 'missing images') }}"
