---
# SPDX-License-Identifier: GPL-3.0-or-later
# A deployment validates twice if it builds images.
- name: Try a new virtual address on the edge hosts
  novacorrente.platform._address_test:
  throttle: 1
  register: __validate_address
  when: __validate_address.outcome is not defined
