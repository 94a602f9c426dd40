# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables by which Neo4j's image turns on APOC, and which the setting neo4j_apoc replaces. Pure."""

from __future__ import annotations

import re

from corrente.compose.model import Service, Stack

SETTING = "neo4j_apoc"
PLUGINS = ("NEO4J_PLUGINS", "NEO4JLABS_PLUGINS")
ONLY_CORE = re.compile(r"""['"]?\[\s*\\?"?apoc(-core)?\\?"?\s*\]['"]?""")
# The setting loads all procedures, and lifts the restrictions of all.
PROCEDURES = {
    r"NEO4J_dbms_security_procedures_unrestricted": r"apoc\.[\w.*\\]+(\s*,\s*apoc\.[\w.*\\]+)*",
    r"NEO4J_dbms_security_procedures_(allow|white)list": r"apoc\.\\*\*",
}


def variables_of(service: Service) -> list[str]:
    """Returns those that the setting replaces. Empty unless APOC Core is the server's only plugin."""
    found = [name for name in PLUGINS if ONLY_CORE.fullmatch(service.environment.get(name, "").strip())]
    for name, value in service.environment.items() if found else ():
        if any(re.fullmatch(key, name) and re.fullmatch(text, value) for key, text in PROCEDURES.items()):
            found.append(name)
    return found


def is_needed(stack: Stack) -> bool:
    return any(variables_of(service) for service in stack.services if service.kind)
