# SPDX-License-Identifier: GPL-3.0-or-later
"""The direct driver of the rollout engine: it releases applications on hosts over SSH, without starting Ansible."""
