#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Calls one of the functions that only the rollout engine needs on a host."""

from __future__ import annotations

DOCUMENTATION = "{module: _engine, short_description: Private, description: It may change.}"

import json
import typing as t

from ..module_utils._base.docker import EngineError
from ..module_utils._base.files import Json
from ..module_utils._base.masking import MaskingModule
from ..module_utils._functions import (
    app_command,
    app_pages,
    cleanup,
    converged,
    desired_state,
    diagnostics,
    migration,
    state_copy,
)

FUNCTIONS: dict[str, t.Callable[..., Json]] = {
    "app_command": app_command.run,
    "app_pages": app_pages.run,
    "cleanup": cleanup.run,
    "converged": converged.run,
    "desired_state": desired_state.run,
    "diagnostics": diagnostics.run,
    "migration": migration.run,
    "state_copy": state_copy.run,
}


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "function": {"type": "str", "choices": list(FUNCTIONS), "required": True},
            # In JSON, so that they keep their types and stay out of the host's log.
            "arguments": {"type": "str", "no_log": True, "required": True},
        },
        supports_check_mode=True,
    )
    try:
        result = FUNCTIONS[module.params["function"]](module, **json.loads(module.params["arguments"]))
    except (EngineError, OSError) as error:
        module.fail_json(msg=str(error))
    if result.pop("failed", False):
        module.fail_json(**result)
    module.exit_json(**{"changed": False, **result})


if __name__ == "__main__":
    main()
