# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of the edge with real servers."""

from __future__ import annotations

import typing as t

import pytest
from authority import Authority


@pytest.fixture(scope="module")
def make_edge(tmp_path_factory: pytest.TempPathFactory) -> t.Iterator[t.Callable[..., t.Any]]:
    """Takes variables of the role. The member runs inside `with`."""
    # It loads the collection, which cannot be found yet when this file is read.
    import edge_servers

    if not edge_servers.IMAGE:
        pytest.skip("needs Docker, and in EDGE_IMAGE an image with nginx, ModSecurity and HAProxy")
    authority = Authority(tmp_path_factory.mktemp("authority"))
    with edge_servers.application(authority) as port:
        yield lambda **variables: edge_servers.Edge(tmp_path_factory.mktemp("edge"), authority, port, **variables)
