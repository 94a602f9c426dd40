# SPDX-License-Identifier: GPL-3.0-or-later
"""What platform_observability costs on the lab: memory, and time in a run with nothing to do. It turns it off and on again. Prints Markdown."""

from __future__ import annotations

import statistics
import typing as t

from harness import observed, rollouts, support

TRIALS = 3
OFF = ("-e", "platform_observability=false")


def idle_seconds(run: t.Callable[[], support.Run]) -> float:
    """The first run after a change records what later ones skip."""
    run()
    return statistics.median(run().seconds for _trial in range(TRIALS))


def main() -> None:
    with_it = idle_seconds(lambda: support.succeed("monitoring-bench"))
    used = {host: sum(int(line.split()[1]) for line in text.splitlines()) // 1024 for host, text in support.on_all_hosts(observed.MEMORY).items()}
    try:
        without = idle_seconds(lambda: support.succeed("monitoring-bench-off", *OFF, timeout=rollouts.ALL_TIERS))
        left = support.on_all_hosts(f"systemctl list-units --state=active --no-legend {observed.PARTS}")
        assert not any(text.strip() for text in left.values()), left
    finally:
        support.succeed("monitoring-bench-on", timeout=rollouts.ALL_TIERS)
    print(f"| a run with nothing to do, median of {TRIALS} | without | ratio | MiB on the Prometheus host | most MiB on another |\n|--:|--:|--:|--:|--:|")
    print(f"| {with_it:.1f} s | {without:.1f} s | {with_it / without:.2f} | {used.pop(observed.ops())} | {max(used.values())} |")


if __name__ == "__main__":
    main()
