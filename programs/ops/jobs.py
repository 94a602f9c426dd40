# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a scheduled job now, by the unit that its timer starts. So runs never overlap, and its alerts see the result."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile

from ...plugins.module_utils._desired import stored
from ...plugins.module_utils._desired.holds import HELD
from ...plugins.module_utils._desired.model import Desired
from ..ops_base.session import Refusal, audit

POLL_SECONDS = 0.5


def shown(app: str, name: str) -> str:
    """Returns a property of the job's unit."""
    words = ["systemctl", "show", "--value", f"--property={name}", f"platform-job-{app}.service"]
    return subprocess.run(words, capture_output=True, text=True, check=False).stdout.strip()


def job_host(root: str, app: str) -> str:
    """Returns the active host of a singleton, or else nothing."""
    wanted = Desired.of(stored.read(root)).apps.get(app)
    return str(wanted.active or "") if wanted and wanted.singleton else ""


def run_job(root: str, app: str, terminal: bool) -> int:
    """Prints the output of the run, and returns its exit status. The run goes on if the operator leaves."""
    del terminal
    if shown(app, "LoadState") != "loaded":
        raise Refusal(f"{app} is not deployed here as a job. Run `corrente deploy`.")
    if shown(app, "ActiveState") not in ("inactive", "failed"):
        raise Refusal(f"{app} is running, and runs never overlap. `corrente logs {app} -f` shows its output.")
    if os.path.exists(os.path.join(HELD, app)):
        raise Refusal(f"{app} cannot run, because its data are being restored.")
    if job_host(root, app) not in ("", stored.host_name(root)):
        raise Refusal(f"{app} is a singleton, and this host is a standby.")
    audit("run", app=app, command=[])
    unit = f"platform-job-{app}.service"
    with tempfile.TemporaryDirectory(dir="/run") as folder:
        # Each call goes on after the last line that the one before has read.
        journal = ["journalctl", "--quiet", "--no-pager", "--all", "--output=cat", f"--cursor-file={folder}/cursor"]
        subprocess.run([*journal, "--lines=1"], stdout=subprocess.DEVNULL, check=False)
        start = subprocess.Popen(["systemctl", "start", unit], stderr=subprocess.DEVNULL)
        while True:
            try:
                start.wait(POLL_SECONDS)
                break
            except subprocess.TimeoutExpired:
                subprocess.run([*journal, f"--unit={unit}"], check=False)
        subprocess.run(["journalctl", "--sync"], check=False)
        subprocess.run([*journal, f"--unit={unit}"], check=False)
    if shown(app, "Result") == "timeout":
        print(f"{app} was stopped, because it ran longer than its timeout_seconds.", file=sys.stderr)
    return start.returncode and (int(shown(app, "ExecMainStatus") or 0) or 1)
