# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of the service that collects the write-ahead log."""

import pytest

from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure
from ansible_collections.novacorrente.platform.programs.postgresql.collector import Collector
from ansible_collections.novacorrente.platform.programs.postgresql.spool import Spool


def test_it_ends_on_sigterm_although_its_clean_up_fails(tmp_path):
    collector = Collector({}, "", Spool(tmp_path / "postgresql"))

    def stream():
        # Without the exit, the loop would end here and not hang.
        collector.stopped.set()
        try:
            collector.terminate()
        finally:
            raise Failure("FAILED", "docker rm")

    collector.stream = stream
    with pytest.raises(SystemExit):
        collector.run()
    assert not collector.spool.problem.exists()
