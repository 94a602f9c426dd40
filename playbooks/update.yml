---
# SPDX-License-Identifier: GPL-3.0-or-later
# Finds newer images within each one's policy. It scans one of them, tests it on a copy of the data, rolls it out, and
# writes it into the inventory. One that fails is skipped from then on, and people are notified. `--check` only lists.
#   ansible-playbook playbooks/update.yml -i inventories/prod
# `corrente update` repeats it until no image is left.
#
# Options:
# - `update_only`: applications, or names of `platform_images`, separated by commas. Default: all.
# - `update_retry`: `true` tries the newest image even if it has failed, was rolled back, or is too new.
# - `update_file`: a file on the controller that gets the name of the image that is tried, if there is one.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Choose and test an update
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [vars/keeper.yml]
  tasks:
    - name: Read which images run
      novacorrente.platform._image_update: {do: read}
      register: update_read

    - name: Ask the registries
      novacorrente.platform._image_update: {do: find}
      delegate_to: "{{ lock_keeper }}"
      register: update_found
      run_once: true

    - name: End if there is no update
      ansible.builtin.meta: end_play
      when: update_found.variables | length == 0

    - name: Use the new image in this run  # noqa var-naming[no-jinja] -- they depend on the image
      ansible.builtin.set_fact: {"{{ item.1 }}": "{{ update_found.variables[item.1] }}"}
      loop: "{{ groups['all'] | product(update_found.variables) }}"
      delegate_to: "{{ item.0 }}"
      delegate_facts: true
      run_once: true

    - name: Scan the image
      ansible.builtin.include_role: {name: novacorrente.platform.image_scan, tasks_from: scan.yml}
      vars: {__image_scan_running: false}
      when: update_found.scanned

    - name: Stop if the scan has no result
      ansible.builtin.fail: {msg: "{{ image_scan_result.problems | default(image_scan_result.msg) }}"}
      when:
        - update_found.scanned
        - image_scan_result.images is not defined or image_scan_result.images | rejectattr('sbom') | length > 0
      run_once: true

    - name: Skip an image that the scan refuses
      novacorrente.platform._image_update: {do: reject, step: scan, findings: "{{ image_scan_result.problems }}"}
      delegate_to: "{{ lock_keeper }}"
      when: update_found.scanned and image_scan_result.problems | length > 0
      run_once: true

    - name: Ask the edge
      ansible.builtin.import_tasks: internal/tasks/visits.yml
      vars: {visited_apps: "{{ update_found.tested }}"}

    - name: Test the image on a copy of the data
      novacorrente.platform._app_copy: {do: candidate, app: "{{ item }}", image: "{{ __update.image }}"}
      loop: "{{ update_found.tested }}"
      delegate_to: >-
        {{ lookup('novacorrente.platform._hosts', 'acting', group='backup')
           if groups['backup'] | default([]) else inventory_hostname }}
      register: update_tests
      run_once: true

    - name: Skip an image that fails its test
      novacorrente.platform._image_update: {do: reject, step: test, findings: "{{ update_findings }}"}
      vars: {update_findings: "{{ update_tests.results | map(attribute='findings') | flatten }}"}
      delegate_to: "{{ lock_keeper }}"
      when: update_findings | length > 0
      run_once: true

    - name: Record that the rollout of this image begins
      novacorrente.platform._image_update: {do: roll}
      delegate_to: "{{ lock_keeper }}"
      run_once: true

- name: Roll it out, if there is an update
  import_playbook: internal/deploy.yml
  vars:
    rollout_hosts: >-
      {{ 'all' if (hostvars | default({})).values() | selectattr('__update', 'defined') | list else 'nobody' }}
