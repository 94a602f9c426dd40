---
bugfixes:
  - ca_rotation.yml - until the next converge the escrow had the state before the rotation's last step, with the old CA's key in use.
