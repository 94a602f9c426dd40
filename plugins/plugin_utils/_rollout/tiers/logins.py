# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells from a failed command's output that its databases have refused the login. Pure.

A refused login lasts, so the command has changed nothing there. A lost connection is no such evidence: it may have
come halfway. The result only chooses the advice for a person.
"""

from __future__ import annotations

import re
import typing as t

# By database, the words of its server, which clients pass on.
REFUSALS = {
    "postgresql": r"(password|SASL) authentication failed|no password supplied|FATAL: +(no pg_hba|database .* exist)",
    "mongodb": r"\bAuthenticationFailed\b|Mongo\w*(Error|Exception): Authentication failed|requires authentication",
    "neo4j": r"Neo\.ClientError\.Security\.Unauthorized|unauthorized due to authentication failure",
}
# Earlier lines may be about another account, or about a try before one that succeeded.
LAST_LINES = 15


def refused_by_all(stores: t.Iterable[str], output: str) -> list[str]:
    """Returns the databases among ``stores`` if each of them has refused the login, and otherwise nothing."""
    end = "\n".join(output.splitlines()[-LAST_LINES:])
    databases = [name for name in stores if name in REFUSALS]
    return databases if all(re.search(REFUSALS[name], end) for name in databases) else []
