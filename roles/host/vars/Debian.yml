---
# Any other release of the Debian family, with the settings that all of them know.
__host_packages_release: []
__host_upgrade_origins:
  - "origin=${distro_id},codename=${distro_codename}-security"
  - "origin=${distro_id},archive=${distro_codename}-security"
__host_ssh_service: ssh
__host_ssh_kex: sntrup761x25519-sha512@openssh.com,curve25519-sha256,curve25519-sha256@libssh.org
__host_needrestart: "{{ ansible_facts.distribution == 'Ubuntu' }}"
