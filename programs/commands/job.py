# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a scheduled job of platform_apps for its systemd unit, and writes the metrics on which its alerts stand.

platform-job enable|run|finish|remove NAME
"""

from __future__ import annotations

import contextlib
import datetime
import json
import os
import pathlib
import subprocess
import sys
import time
import typing as t
import zoneinfo

from ...plugins.module_utils._base import docker, files
from ...plugins.module_utils._desired import singletons, stored
from ...plugins.module_utils._desired.holds import HELD
from ...plugins.module_utils._desired.model import ACTIVE, Desired
from ...plugins.module_utils._host import moves

SETTINGS = "/etc/platform-jobs"
METRICS = "/var/lib/platform-exporter/metrics"
UNITS = "/etc/systemd/system"
# The 29th of February falls on a given weekday once in 28 years, or in 40 across a century.
LONGEST_DAYS = 41 * 366
# How long a singleton's run waits for the healer to confirm its host, as after a boot.
CONFIRM_SECONDS = 300


def next_run(schedule: t.Mapping[str, t.Any], zone: str, after: float) -> float:
    """When the job is due next, in seconds since 1970."""
    now = datetime.datetime.fromtimestamp(after, zoneinfo.ZoneInfo(zone))
    for ahead in range(LONGEST_DAYS):
        day = now + datetime.timedelta(days=ahead)
        matches = (day.day in schedule["days"], day.isoweekday() % 7 in schedule["weekdays"])
        if day.month in schedule["months"] and (any(matches) if schedule["either"] else all(matches)):
            times = (day.replace(hour=hour, minute=minute, second=0, microsecond=0, fold=0) for hour in schedule["hours"] for minute in schedule["minutes"])
            later = [when.timestamp() for when in times if when.timestamp() > after]
            if later:
                return min(later)
    raise ValueError("the schedule has no day")


class Job:
    def __init__(self, name: str) -> None:
        self.name, self.unit, self.project = name, f"platform-job-{name}", f"{name}-job"
        self.metrics = os.path.join(METRICS, f"{name}.prom")
        self.settings_file = os.path.join(SETTINGS, f"{name}.json")

    def settings(self) -> dict[str, t.Any]:
        with open(self.settings_file, encoding="utf-8") as stream:
            return dict(json.load(stream))

    def record(self, **values: float) -> None:
        """Replaces some of the job's metrics."""
        lines: dict[str, str] = {}
        with contextlib.suppress(FileNotFoundError), open(self.metrics, encoding="utf-8") as stream:
            lines = {line.partition("{")[0]: line for line in stream}
        lines.update({f"platform_job_{key}": f'platform_job_{key}{{app="{self.name}"}} {value:.0f}\n' for key, value in values.items()})
        files.write(pathlib.Path(self.metrics), "".join(lines.values()), durable=False)

    def record_next(self, **values: float) -> None:
        settings = self.settings()
        self.record(next_run_timestamp_seconds=next_run(settings["schedule"], settings["time_zone"], time.time()), **values)

    def clear(self) -> None:
        """Stops and removes the containers of a run, the job's before its proxy."""
        name = singletons.job_container(self.name)
        for words in (["stop", name], ["rm", "--volumes", name], ["compose", "--project-name", self.project, "down"]):
            docker.run(*words)

    def is_standby(self, seconds: float = 0) -> bool:
        """Returns whether the job is a singleton that must not run here. The active host waits for its role."""
        root, deadline = self.settings()["root"], time.monotonic() + seconds
        while (app := Desired.of(stored.read(root)).apps.get(self.name)) and app.singleton:
            if app.active != stored.host_name(root):
                return True
            is_active = singletons.role_of(root, self.name) == ACTIVE
            if is_active or time.monotonic() >= deadline:
                return not is_active
            time.sleep(1)
        return False

    def enable(self) -> int:
        self.record_next()
        return max(subprocess.call(["systemctl", *words]) for words in (["daemon-reload"], ["enable", f"{self.unit}.timer"], ["restart", f"{self.unit}.timer"]))

    def run(self) -> int:
        # A full disk must not keep the job from running. Its alert is then that of a missed run.
        with contextlib.suppress(OSError):
            self.record_next(last_start_timestamp_seconds=time.time())
        if os.path.exists(os.path.join(HELD, self.name)):
            print("This run is left out, because the job's data are being restored.")
            return 0
        if objection := moves.objection():
            print(f"This run is left out. {objection}")
            return 0
        if cause := stored.Fence(self.settings()["root"], self.name).cause():
            print(f"This run is left out, because the job {cause}. {stored.ADVICE}")
            return 0
        self.clear()
        if self.is_standby(CONFIRM_SECONDS):
            print("This run is left out, because the job is a singleton and this host is a standby.")
            return 0
        # Not through the link: a rollout may move it while the job runs.
        file = os.path.realpath(os.path.join(self.settings()["root"], self.name, "current", "job.yml"))
        words = ["run", "--name", singletons.job_container(self.name), "-T", "app"]
        return docker.start("compose", "--project-name", self.project, "--file", file, *words).wait()

    def finish(self) -> int:
        self.clear()
        if self.is_standby():
            # The results are those of the active host.
            pathlib.Path(self.metrics).unlink(missing_ok=True)
            self.record_next()
            return 0
        self.record(last_success=os.environ.get("SERVICE_RESULT") == "success", last_end_timestamp_seconds=time.time())
        return 0

    def remove(self) -> int:
        subprocess.call(["systemctl", "disable", "--now", f"{self.unit}.timer"])
        subprocess.call(["systemctl", "stop", f"{self.unit}.service"])
        # The settings last: they are what tells the next run that there is something to remove.
        for path in (f"{UNITS}/{self.unit}.timer", f"{UNITS}/{self.unit}.service", self.metrics, self.settings_file):
            with contextlib.suppress(FileNotFoundError):
                os.unlink(path)
        return subprocess.call(["systemctl", "daemon-reload"])


def main(words: list[str]) -> int:
    actions = {"enable": Job.enable, "run": Job.run, "finish": Job.finish, "remove": Job.remove}
    if len(words) != 2 or words[0] not in actions:
        print(__doc__, file=sys.stderr)
        return 2
    os.umask(0o022)
    return actions[words[0]](Job(words[1]))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
