#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure a backup of a bucket and its restore, beside the same job by hand (rclone, then restic); and the memory that a backup takes.

    tests/benchmarks/bench_backup.py [MIB]     a bucket of 2048 MiB by default, in objects of 16 MiB that cannot be compressed

Needs the converged lab, whose own backups wait meanwhile. Prints Markdown.
"""

from __future__ import annotations

import json
import pathlib
import shlex
import statistics
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "e2e"))
from harness import support  # noqa: E402

MIB = int(sys.argv[1]) if len(sys.argv) > 1 else 2048
HOME = "/srv/platform-bench"  # on the backup host
SERVED = "127.0.0.1:8441"  # a server of its own, as the platform's keeps what it has
# Runs there: one process measures all, so that nothing else differs. The platform's own sets and repositories are left alone.
SCRIPT = f"""
import json, os, pathlib, shutil, subprocess, sys, time
sys.path.insert(0, "/usr/local/lib/platform/programs")
from platform_backup.programs.backup import repository, restore
from platform_backup.programs.backup_base import settings
from platform_backup.programs.minio import backup as minio
login = json.load(sys.stdin)
home, files = pathlib.Path({HOME!r}), pathlib.Path({HOME!r}, "files")
found = json.load(open(settings.FILE))
found["minio"].update(buckets=["bench"], unversioned=["bench", "ledger"])
found.update(directory=str(home / "home"), metrics=str(home / "home"), repositories=["rest:http://{SERVED}/bench"], key=os.urandom(16).hex())
timers = subprocess.run(["systemctl", "list-units", "platform-backup*.timer", "--plain", "--no-legend"], capture_output=True, text=True).stdout
timers = [line.split()[0] for line in timers.splitlines()]
subprocess.run(["systemctl", "stop", *timers, "platform-backup*.service"], check=True)
home.mkdir(mode=0o700)
(home / "settings.json").write_text(json.dumps(found))
bench, seconds, stolen, memory = settings.Settings.load(str(home / "settings.json")), {{}}, {{}}, []
root = {{**minio.reach(bench.tiers["minio"], bench.ca_file)[0], **login, "may_create": True}}

def processors():
    # Seconds in which all processors together had work, and those of them in which the machine was not given one (man 5 proc_stat).
    ticks = [int(word) for word in open("/proc/stat").readline().split()[1:9]]
    return (sum(ticks) - ticks[3] - ticks[4]) / os.sysconf("SC_CLK_TCK"), ticks[7] / os.sysconf("SC_CLK_TCK")

def timed(name, work):
    os.sync()  # what was written before is not to be written meanwhile
    began, (busy, away) = time.monotonic(), processors()
    work()
    seconds.setdefault(name, []).append(time.monotonic() - began)
    stolen.setdefault(name, []).append((processors()[1] - away) / max(processors()[0] - busy, 0.01))

def alone(name, earlier):
    there, source, restored = repository.Repository(bench, name, bench.repositories[0]), home / "by-hand", home / name
    there.restic("init")
    shutil.rmtree(earlier)
    timed("backup alone", lambda: (minio.rclone(root, bench.ca_file, "sync", "p:bench", str(source)), there.add(source, 0, 0)))
    shutil.rmtree(source)
    timed("restore alone", lambda: there.restore(there.snapshots()[0], restored))
    shutil.rmtree(restored)

def back_up():
    # As its timer does it. One that has failed would be fast.
    said = subprocess.check_output(["platform-backup", "--settings", str(home / "settings.json"), "run", "minio"])
    memory.append(json.loads(said)["minio"]["memory"])

def way_back():
    # As far as restic alone goes: to files, which are checked. Loading them into a server is not in it.
    restore.fetch(restore.find(bench, "minio", None).copies, home / "restored")
    minio.check(home / "restored", settings.read(home / "restored" / "manifest.json"))

server = subprocess.Popen(["restic-rest-server", "--no-auth", "--path", str(home / "served"), "--listen", "{SERVED}"], stdout=subprocess.DEVNULL)
files.mkdir()
for number in range({MIB} // 16):
    (files / f"part-{{number:05d}}.parquet").write_bytes(os.urandom(16 << 20))
minio.rclone(root, bench.ca_file, "mkdir", "p:bench")
minio.rclone(root, bench.ca_file, "copy", str(files), "p:bench", "--transfers=4")
try:
    # Before and after, as what a machine gives may change meanwhile.
    alone("before", files)
    ours = repository.Repository(bench, "minio", bench.repositories[0])
    ours.restic("init")
    timed("fetch", back_up)
    timed("restore", way_back)
    back_up()  # once, the times that rclone gave the objects are replaced by the server's
    timed("again", back_up)
    alone("after", home / "restored")
finally:
    minio.rclone(root, bench.ca_file, "purge", "p:bench")
    server.kill()
    shutil.rmtree(home)
    subprocess.run(["systemctl", "start", *timers], check=True)
print(json.dumps({{"seconds": seconds, "stolen": stolen, "memory": memory}}))
"""


def main() -> None:
    keeper = support.group("backup")[0]
    login = {"access_key": "platform-root", "secret_key": support.secrets()["minio_root_password"]}
    support.ssh(keeper, f"rm -rf {HOME}")
    command = support.ssh_command(keeper, f"python3 -c {shlex.quote(SCRIPT)}")
    done = subprocess.run(command, cwd=support.REPO, input=json.dumps(login), capture_output=True, text=True, timeout=3600, check=False)
    if done.returncode:
        sys.exit(done.stderr[-3000:])
    found = json.loads(done.stdout.splitlines()[-1])
    seconds = {name: statistics.mean(times) for name, times in found["seconds"].items()}
    print(f"| of {MIB} MiB | by hand | platform-backup | ratio of throughput |\n|---|--:|--:|--:|")
    for name, alone, ours in (("backup", "backup alone", "fetch"), ("restore", "restore alone", "restore")):
        print(f"| {name} | {seconds[alone]:.1f} s | {seconds[ours]:.1f} s | {seconds[alone] / seconds[ours]:.2f} |")
    times = ", ".join(f"{first:.1f} and {last:.1f} s" for first, last in (found["seconds"]["backup alone"], found["seconds"]["restore alone"]))
    print(f"\nThe job by hand took {times}, before and after: where these differ much, the ratio says little.")
    shares = ", ".join(f"{name} {' and '.join(f'{share:.0%}' for share in found['stolen'][name])}" for name in found["stolen"])
    print(f"Processor time that other machines took meanwhile: {shares}.")
    print(f"Again, with nothing changed: {seconds['again']:.1f} s. Memory of the backup with its largest child: {max(found['memory']) / 1e6:.0f} MB.")


if __name__ == "__main__":
    main()
