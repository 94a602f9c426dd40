# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches texts for the secrets of the platform under test, in each form in which they could leak."""

from __future__ import annotations

import base64
import contextlib
import pathlib
import subprocess
import typing as t
import urllib.parse

from harness import support

# Looks at the processes of a machine until nobody reads it any more: ps is then refused its output.
WATCH = "while ps -eww -o args; do sleep 2; done"


def in_base64(value: bytes) -> set[bytes]:
    """What base64 makes of a value within a longer text, for each of the three places of its first byte."""
    forms = set()
    for before in range(3):
        text = base64.b64encode(bytes(before) + value)
        # Only the characters that all their bits have from the value.
        forms.add(text[(before * 8 + 5) // 6 : (before + len(value)) * 8 // 6])
    return forms


def derived_passwords() -> dict[str, str]:
    """Those of the applications' accounts, which are not in the vault, by file."""
    found = support.on_all_hosts("grep -sH . /srv/platform/*/current/secrets/proxy/*_PASSWORD || true")
    return dict(line.split(":", 1) for line in "".join(found.values()).splitlines())


def needles() -> dict[str, list[bytes]]:
    """Every secret of the lab in the forms in which it could leak."""
    found = {}
    for name, value in {**support.secrets(), **derived_passwords()}.items():
        forms = {value.encode(), urllib.parse.quote(value, safe="").encode(), *in_base64(value.encode())}
        found[name] = sorted(form for form in forms if len(form) >= 12)
    assert len(found) >= 10, "the lab's vault holds fewer secrets than the platform needs"
    return found


def search(texts: t.Mapping[str, str]) -> dict[str, list[str]]:
    """The names of the secrets in each text that has any."""
    known, found = needles(), {}
    for place, text in texts.items():
        content = text.encode("utf-8", "replace")
        if names := [name for name, forms in known.items() if any(form in content for form in forms)]:
            found[place] = names
    return found


@contextlib.contextmanager
def watching_processes(folder: pathlib.Path) -> t.Iterator[dict[str, str]]:
    """Yields a dictionary that afterwards has the process lists of this machine and of each host."""
    commands = {host: support.ssh_command(host, WATCH) for host in support.hosts()}
    commands["this machine"] = ["sh", "-c", WATCH]
    seen: dict[str, str] = {}
    with contextlib.ExitStack() as stack:
        watchers = []
        for where, command in commands.items():
            streams = {"stdin": subprocess.DEVNULL, "stdout": stack.enter_context(open(folder / where, "wb"))}
            watchers.append(subprocess.Popen(command, cwd=support.REPO, start_new_session=True, **streams))
            stack.callback(support.kill, watchers[-1])
        yield seen
        assert all(watcher.poll() is None for watcher in watchers), "the processes were not watched to the end"
    seen.update({f"processes of {where}": (folder / where).read_text(errors="replace") for where in commands})
    assert all("ps -eww -o args" in text for text in seen.values())
