# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a call: `PROGRAM VERB REQUEST`, where the request is JSON in Base64."""

from __future__ import annotations

import base64
import importlib
import json
import os
import sys

from ...plugins.module_utils._host import moves
from ..ops_base.session import Refusal, end_with_connection

# The module of each verb, which is a function there. It returns an exit status, or an answer that is printed as JSON.
# Viewers run VIEW as root with any request. Its verbs must change nothing, take no path, and show no secret.
VIEW = {
    "blocked": "blocked",
    "former": "members",
    "history": "overview",
    "logs": "logs",
    "members": "members",
    "memory": "memory",
    "problems": "overview",
}
RUN = {
    "release": "releases",
    "visited": "visited",
    "first_visit": "first_visit",
    "record": "one_off",
    "run": "one_off",
    "execute": "one_off",
    "job_host": "jobs",
    "run_job": "jobs",
    "db_member": "db",
    "db_open": "db",
    "db_shell": "db",
    "db_tunnel": "db",
    "db_dump": "db",
    "db_receive": "db",
    "db_inspect": "db",
    "db_stage": "db",
    "db_save": "db",
    "db_exchange": "db",
    "db_discard": "db",
    "db_skip_member": "postgresql_restore",
    "client_open": "service_db",
    "client_run": "service_db",
    "recovery_points": "backups",
}


def main(verbs: dict[str, str]) -> int:
    try:
        if len(sys.argv) != 3 or sys.argv[1] not in verbs:
            raise Refusal("The host does not know this command. Run `corrente deploy` to update it.")
        verb, request = sys.argv[1], json.loads(base64.b64decode(sys.argv[2]))
        if verb in RUN and (objection := moves.objection()):
            raise Refusal(objection)
        os.chdir("/")
        end_with_connection()
        answer = getattr(importlib.import_module(f".{verbs[verb]}", __package__), verb)(**request)
    except (Refusal, OSError, ValueError, TypeError) as error:
        print(error, file=sys.stderr)
        return 1
    if isinstance(answer, int):
        return answer
    print(json.dumps(answer))
    return 0
