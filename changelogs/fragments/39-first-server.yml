---
security_fixes:
  - The default Redis image is ``redis:8.2``, since ``redis:8.0`` lacks the fix of CVE-2026-81934. Run ``playbooks/images.yml`` and then ``site.yml``.
minor_changes:
  - With ``platform_ssh_tunnel``, the controller reaches the registry and all services through SSH. New projects have it, and need no sshuttle.
  - init - starts from a root login, and finds each host's architecture, size and own address.
  - init - takes ``user@host:port``, a domain as a URL, names such as ``postgres``, and any number of hosts. It refuses unknown ``init_`` variables.
  - init - works in an existing repository. The controller's packages are now listed in ``tools/requirements.txt``.
  - init - writes the security profile ``standard``, and turns on certificates from Let's Encrypt.
  - Validation reports an image for another architecture than its host's (``IMAGE_ARCHITECTURE``). Hosts that emulate it can accept that risk.
  - Validation warns if the SSH agent has more keys than a host accepts tries (``SSH_TOO_MANY_KEYS``).
bugfixes:
  - The audit and the image scan no longer write into the inventory, which stopped every later playbook.
  - An image that lacks the controller's architecture no longer stops ``site.yml``.
  - Validation gives advice that works for a missing image in a project with a lock file, and for ``0.0.0.0/0`` among the operators' networks.
