# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows a runbook on the shared one-host platform."""

import runbook_text

from harness import pages

VALUES = {"platform_name": "platform-prod", "name": "report"}


class Runbook:
    def __init__(self, notes, name, **values):
        """``name`` is a page, or PAGE#HEADING for one of its sections."""
        name, _hash, self.heading = name.partition("#")
        self.notes, self.page, self.values = notes, f"docs/runbooks/{name}.md", {**VALUES, **values}

    def commands(self, section, having=""):
        text = pages.section(self.page, self.heading or section)
        return pages.commands(runbook_text.part(text, section) if self.heading else text, having, **self.values)

    def follow(self, section, having=""):
        """All have to succeed. Returns their output."""
        return "".join(map(self.notes.type, self.commands(section, having)))

    def diagnose(self):
        """The first command under Check has to fail, and the others to succeed. Returns the output of the first."""
        first, *others = self.commands("Check")
        code, shown = self.notes.run(first)
        assert code != 0, shown
        for line in others:
            self.notes.type(line)
        return shown
