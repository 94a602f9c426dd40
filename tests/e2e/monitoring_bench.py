# SPDX-License-Identifier: GPL-3.0-or-later
"""What platform_observability costs on the lab: memory, and time in a run with nothing to do. It turns it on and off again. Prints Markdown."""

from __future__ import annotations

import statistics
import typing as t

import observed
import support

TRIALS = 3
UNITS = "platform-exporter.service platform-shipper.service platform-logstore.service 'platform-watch-*.service' 'prometheus*.service'"
MEMORY = f"for pid in $(systemctl show --property MainPID --value {UNITS}); do [ $pid = 0 ] || grep ^Pss: /proc/$pid/smaps_rollup; done"


def idle_seconds(run: t.Callable[[], support.Run]) -> float:
    """The first run after a change records what later ones skip."""
    run()
    return statistics.median(run().seconds for _ in range(TRIALS))


def main() -> None:
    if not observed.SETTINGS.exists():
        observed.turn_on()
    try:
        with_it = idle_seconds(lambda: observed.converge("bench"))
        used = {host: sum(int(line.split()[1]) for line in text.splitlines()) // 1024 for host, text in support.on_all_hosts(MEMORY).items()}
    finally:
        observed.turn_off()
    without = idle_seconds(lambda: support.succeed("monitoring-bench-off"))
    print(f"| a run with nothing to do, median of {TRIALS} | without | ratio | MiB on the Prometheus host | most MiB on another |\n|--:|--:|--:|--:|--:|")
    print(f"| {with_it:.1f} s | {without:.1f} s | {with_it / without:.2f} | {used.pop(observed.ops())} | {max(used.values())} |")


if __name__ == "__main__":
    main()
