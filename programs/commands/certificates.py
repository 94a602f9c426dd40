# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-certificates: one pass of the renewal, for its timer."""

import sys
import time

from ...plugins.module_utils._host.certificate_renewal import Renewal, claim, rollout_is_active


def main() -> int:
    claim()
    renewal = Renewal(time.time())
    if rollout_is_active(renewal.root, renewal.now):
        print("A rollout is in progress. Certificates are checked next time.")
        return 0
    report = renewal.run(order=True, asked=False)
    for line in [*(f"renewed: {name}" for name in report.renewed), *report.notes, *report.problems]:
        print(line)
    return 1 if report.problems else 0


if __name__ == "__main__":
    sys.exit(main())
