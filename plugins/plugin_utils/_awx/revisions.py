# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps an old job from replacing a newer deployment.

AWX gives a job the hash of its commit, and the project without .git. So each deployment records the commits that it
includes, and a job looks for its own among them.

Private to this collection.
"""

from __future__ import annotations

import os
import time
import typing as t

from ...module_utils._base.times import iso
from .._base.git import git
from .._rollout.lock.checkout import undeployed

Values = t.Mapping[str, t.Any]
Admit = t.Callable[[Values], dict[str, t.Any]]

MOST_COMMITS = 500
DIGITS = 12
ADVICE = "Push it, and sync the project in AWX. To deploy this job's commit instead, "
ADVICE += "answer true to 'Replace a newer deployment', which sets deploy_overwrite."


def objection(revision: str, deployed: Values) -> str:
    """Return why a job with this commit is older than the deployment, or nothing."""
    commit = deployed.get("commit", "")
    if revision[:DIGITS] in deployed.get("earlier", ()):
        what = f"the commit {commit[:DIGITS]}"
    elif revision == commit and (changed := [*deployed.get("files", ()), *deployed.get("outdated", ())]):
        what = f"uncommitted changes of {', '.join(changed[:5])}"
    else:
        return ""
    did = f"{deployed['person']} deployed {what} at {iso(deployed['time'])}"
    return f"{did}, which is newer than this job's commit {revision[:DIGITS]}."


def earlier_than(revision: str, deployed: Values) -> list[str]:
    """Return the commits that are known to be older than a job's, the newest first."""
    known = [deployed["commit"][:DIGITS], *deployed.get("earlier", ())] if deployed.get("commit") else []
    if revision[:DIGITS] in known:
        return known[known.index(revision[:DIGITS]) + 1 :]
    return known[:MOST_COMMITS]


def admit_job(answer: Values, deployed: Values, revision: str, overwrites: bool) -> dict[str, t.Any]:
    """Complete the ``answer`` of checkout.admit, which has found no repository."""
    if not overwrites and (cause := objection(revision, deployed)):
        return {"refusal": f"Nothing was changed. {cause}\n{ADVICE}"}
    # A scheduled update gets the project's newest commit, also one whose approval was denied.
    if answer.get("checkout", {}).get("update") and (refusal := undeployed(deployed, answer["checkout"])):
        return {"refusal": refusal}
    own = {**answer.get("checkout", deployed), "commit": revision, "earlier": earlier_than(revision, deployed)}
    own.update(committed=int(time.time()), author="AWX", subject=f"job {os.environ.get('JOB_ID', '')}")
    return {"commit": revision[:DIGITS], "checkout": own, "replaces": dict(deployed)}


def admission(inputs: t.Any) -> Admit:
    """Return Inputs.admission, with the check of jobs. It reads no more variables, so any thread can call it."""
    inventory, overwrites = inputs.inventory_directory, inputs.flag("deploy_overwrite")
    revision = os.environ.get("PROJECT_REVISION", "") if "AWX_PRIVATE_DATA_DIR" in os.environ else ""
    of_checkout = inputs.admission()

    def admit(deployed: Values) -> dict[str, t.Any]:
        # A job's commit may remove applications. Only a copy without any commit has to have them all.
        answer: dict[str, t.Any] = of_checkout({**deployed, "applications": []} if revision else deployed)
        if revision and answer.get("commit") == "":
            return admit_job(answer, deployed, revision, overwrites)
        if commit := answer.get("checkout", {}).get("commit"):
            ancestors = git(inventory, "rev-list", "--topo-order", "--skip=1", f"--max-count={MOST_COMMITS}", commit)
            answer["checkout"]["earlier"] = [each[:DIGITS] for each in ancestors.split()]
        return answer

    return admit
