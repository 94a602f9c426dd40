---
- name: Stage the release
  novacorrente.platform.release: "{{ __postgresql_release_options }}"
  register: postgresql_release

# A dry run has not pulled the image.
- name: Check the image
  when: not ansible_check_mode
  block:
    - name: Check that the image has the extensions of the databases
      novacorrente.platform._postgresql_image: "{{ __postgresql_image_options }}"
  rescue:
    # The plan would roll out every member that has a staged release.
    - name: Forget the staged release
      ansible.builtin.set_fact:
        postgresql_release: {}

    - name: Refuse the image
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}"
