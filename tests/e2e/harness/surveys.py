# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a job template's playbook with its answers as AWX writes them."""

from awx_jobs import survey_arguments

from harness import support


def launch(template, **answers):
    arguments = survey_arguments(template, **answers)
    return support.succeed(f"survey-{template}", *arguments, playbook=f"playbooks/{template}.yml")
