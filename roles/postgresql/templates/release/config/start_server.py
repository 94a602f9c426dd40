# SPDX-License-Identifier: GPL-3.0-or-later
"""Completes or abandons an upgrade or a restore that was under way when the container stopped, and runs Patroni."""

from __future__ import annotations

import os

import exchange
import upgrade

if __name__ == "__main__":
    upgrade.finish()
    exchange.finish()
    exchange.PATRONI_PID.write_text(str(os.getpid()), encoding="utf-8")
    os.execvp("patroni", ["patroni", "/run/secrets/patroni.yml"])
