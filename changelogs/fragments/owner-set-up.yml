---
minor_changes:
  - >-
    ``tools/install.sh`` prepares a clone for deployments. It needs only Python, Git and SSH, puts ``corrente`` on the path,
    and creates ``~/.prod-vault-password`` with mode 0600. It never replaces a password. A file that you name in
    ``PLATFORM_VAULT_PASSWORD_FILE`` still counts.
bugfixes:
  - >-
    ``make setup``, ``make demo``, ``make test`` and ``make clean`` work for an ordinary user with sudo on a machine with
    systemd, without a new login.
  - "``make setup-test`` no longer leaves Redis, Prometheus, Alertmanager and HAProxy running as services of the machine."
  - A new vault of ``prod`` or ``staging`` is never encrypted with the lab's password, which ``make clean`` deletes.
  - The demo prints a way to monitoring that the firewall admits, and logs in at each address before it prints it.
  - "``corrente --version`` works in a clone."
  - The Python package installs ``bcrypt`` on macOS, whose C library cannot hash the passwords of the registry and of monitoring.
