---
# The work of a host that is out of service: packages, the engine's restart, a reboot. Only what is due is done. Included by roles/rollout/tasks/work.yml.
- name: Upgrade packages and restart the engine where that is due
  novacorrente.platform._host_work:
    state: done
    packages: "{{ host_maintain_packages }}"
    reboot: "{{ host_maintain_reboot }}"
    controller: "{{ lookup('ansible.builtin.file', '/etc/machine-id', '/proc/sys/kernel/random/boot_id', errors='ignore') | default('', true) }}"
    root: "{{ platform_root }}"
  register: host_maintained

- name: Reboot where that is due
  ansible.builtin.reboot:
    msg: "Maintenance: {{ host_maintained.due.reboot | join('; ') }}"
    reboot_timeout: "{{ host_reboot_seconds }}"
    # The first process tells a reboot also where the host is a container: the kernel goes on then.
    boot_time_command: cat /proc/sys/kernel/random/boot_id && cut -d ' ' -f 22 /proc/1/stat
  register: host_reboot
  when: (host_maintained.due | default({})).reboot | default([]) | length > 0

- name: Verify the result of the reboot
  novacorrente.platform._host_work:
    state: rebooted
    root: "{{ platform_root }}"
  register: host_afterwards
  when: host_reboot.rebooted | default(false)

# A person has to see to it. The other hosts are still to have their maintenance.
- name: Note that the host still waits for a reboot
  ansible.builtin.set_fact:
    host_waits: >-
      {{ inventory_hostname }} has restarted and still waits for a reboot: {{ host_afterwards.due.reboot | join('; ') }}. If its boot loader is set
      to an older kernel (GRUB_DEFAULT), change that and reboot it by maintenance_reboot=true, or remove the newer one.
  when: (host_afterwards.due | default({})).reboot | default([]) | length > 0
