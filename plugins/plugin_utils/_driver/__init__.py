# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the calls of the rollout engine, for `corrente` and for the playbooks. Start reading at driver.py."""
