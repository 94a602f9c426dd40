# SPDX-License-Identifier: GPL-3.0-or-later
"""A job that extends the site's entry gets a new variable, and is run now."""

import pytest

pytestmark = pytest.mark.long

PROGRAM = """
import notes, os, sys
notes.sql("TABLE notes")
print("report for", os.environ["REPORT_TO"], flush=True)
sys.exit(int(os.environ["STATUS"]))
"""
JOB = {"extends": "web", "schedule": "0 9 29 2 *", "time_zone": "America/Sao_Paulo"}
JOB["command"] = ["python", "-c", PROGRAM]
HOLDER = {"build": ".", "hosts": "app", "memory_mib": 64, "stop_seconds": 1}
HOLDER["command"] = ["python", "-c", "import time; held = b'x' * (50 << 20); time.sleep(1e6)"]


def prepare(notes):
    notes.edit(lambda apps: apps.update(invoices=JOB, holder=HOLDER))
    notes.corrente("env", "set", "web", "REPORT_TO=sales")
    notes.corrente("env", "set", "invoices", "STATUS=7")


def last_success(notes):
    line = notes.site.on_host("grep ^platform_job_last_success /var/lib/platform-exporter/metrics/invoices.prom")
    return line.split()[-1]


def test_a_job_runs_now_with_the_data_and_variables_of_the_entry_that_it_extends(notes):
    assert "09:00:00 America/Sao_Paulo" in notes.site.on_host("systemctl cat platform-job-invoices.timer")
    status, shown = notes.run("corrente run invoices")
    assert (status, shown.count("report for sales"), last_success(notes)) == (7, 1, "0"), shown
    assert "`corrente deploy invoices`" in notes.type("corrente env set invoices STATUS=0 REPORT_TO=books")
    notes.type("corrente deploy invoices")
    shown = notes.type("corrente run invoices")
    assert "report for books" in shown and "sales" not in shown and last_success(notes) == "1"


def test_status_names_an_application_near_its_memory_limit(notes):
    hints = [line for line in notes.type("corrente status").splitlines() if "MiB of memory" in line]
    assert [line.split()[0] for line in hints] == ["holder"] and "memory_mib: 128" in hints[0]
