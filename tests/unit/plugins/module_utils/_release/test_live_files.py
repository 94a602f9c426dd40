# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pathlib

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._release.live_files import LiveFiles


def test_only_a_certificate_that_is_there_is_renewed(tmp_path: pathlib.Path):
    """A new file, or one that names other hosts, is no old certificate that somebody has to be told of."""
    (tmp_path / "live/tls").mkdir(parents=True)
    (tmp_path / "live/tls/tls.crt").write_bytes(b"old")
    (tmp_path / "live/peers.conf").write_bytes(b"old")
    live = LiveFiles(str(tmp_path))
    assert not live.renewed_by([TreeFile("tls/tls.crt", b"old"), TreeFile("tls/ca.crt", b"new"), TreeFile("peers.conf", b"new")])
    assert live.renewed_by([TreeFile("tls/tls.crt", b"new")])
