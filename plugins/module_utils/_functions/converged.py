# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records or compares the fingerprints of a host's parts. Without the record, a run only takes longer."""

from __future__ import annotations

import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._base.files import Json
from .._host.converged import Converged
from .._host.people import uids


def run(module: AnsibleModule, root: str, inputs: Json | None = None, keep: t.Sequence[str] = ()) -> Json:
    """Records the ``inputs`` of each part with its live state. The parts in ``keep`` were not touched.

    Without ``inputs`` it returns the parts whose live state is `unchanged`, the `trees` of files that are, and
    the `uids` of people.
    """
    converged = Converged(module, root)
    if inputs is None:
        return {"unchanged": converged.unchanged(), "trees": converged.trees, "uids": uids()}
    return {"recorded": [] if module.check_mode else converged.record(inputs, keep)}
