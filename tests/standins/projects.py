# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's machine: the collection installed outside this checkout, a project directory, and no setting of this repository."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import sys
import typing as t

from plays import REPOSITORY

BIN = pathlib.Path(sys.executable).parent


@dataclasses.dataclass
class Machine:
    home: pathlib.Path
    collections: pathlib.Path = REPOSITORY / ".ansible" / "collections"
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    python: str = sys.executable

    @property
    def project(self) -> pathlib.Path:
        (self.home / "project").mkdir(parents=True, exist_ok=True)
        return self.home / "project"

    @property
    def password_file(self) -> pathlib.Path:
        """The file with the vault password of the project's first environment."""
        script = (self.project / "tools/vault-password").read_text()
        return self.home / script.partition("$HOME/")[2].partition("}")[0]

    def variables(self) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PLATFORM_", "XDG_")) and name != "CI"}
        return {
            **inherited,
            "HOME": str(self.home),
            "PATH": f"{self.home}/bin:{BIN}:{os.environ['PATH']}",
            "ANSIBLE_COLLECTIONS_PATH": str(self.collections),
            "ANSIBLE_NOCOLOR": "1",
            # The path of a socket is short.
            "ANSIBLE_SSH_CONTROL_PATH_DIR": str(pathlib.Path.home() / ".ansible" / "cp"),
            **self.environment,
        }

    def run(self, *words: str | pathlib.Path, timeout: int = 900, **environment: str) -> tuple[int, str]:
        """The exit code, and all that was shown."""
        done = subprocess.run(
            words,
            cwd=self.project,
            env={**self.variables(), **environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=timeout,
            check=False,
        )
        return done.returncode, done.stdout

    def succeed(self, *words: str | pathlib.Path, timeout: int = 900, **environment: str) -> str:
        code, shown = self.run(*words, timeout=timeout, **environment)
        assert code == 0, shown[-6000:]
        return shown

    def init(self, **answers: t.Any) -> tuple[int, str]:
        return self.run("ansible-playbook", "novacorrente.platform.init", "-e", json.dumps({f"init_{name}": value for name, value in answers.items()}))

    def commit(self, folder: pathlib.Path) -> None:
        author = ["-c", "user.name=Test", "-c", "user.email=test@example.org"]
        for words in (["init"], ["add", "--all"], [*author, "commit", "--allow-empty", "--message=All"]):
            self.succeed("git", "-C", folder, *words)

    def source(self) -> pathlib.Path:
        """A copy of the checkout, or of the commit that E2E_COMMIT names."""
        source = self.home / "source"
        shutil.rmtree(source, ignore_errors=True)
        if commit := os.environ.get("E2E_COMMIT"):
            source.mkdir()
            archive = subprocess.check_output(["git", "archive", commit], cwd=REPOSITORY)
            subprocess.run(["tar", "x", "-C", source], input=archive, check=True)
            return source
        listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=REPOSITORY, capture_output=True, check=True)
        for name in filter(None, listed.stdout.decode().split("\0")):
            if os.path.lexists(REPOSITORY / name):
                (source / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(REPOSITORY / name, source / name, follow_symlinks=False)
        return source

    def install_command(self, way: str) -> pathlib.Path:
        """The program corrente, from a `wheel` or a `git` URL, in an environment of its own."""
        source, target = self.source(), self.home / way
        places = {"UV_TOOL_DIR": str(target), "UV_TOOL_BIN_DIR": f"{target}-bin", "UV_SYSTEM_CERTS": "1"}
        environment = {"UV_CACHE_DIR": str(REPOSITORY / ".cache" / "uv"), **os.environ, **places}
        if way == "git":
            self.commit(source)
            origin = f"git+file://{source}"
        else:
            subprocess.run([BIN / "uv", "build", "--quiet", source], env=environment, check=True, timeout=600)
            origin = str(next(source.glob("dist/*.whl")))
        install = ["tool", "install", "--quiet", "--reinstall-package=corrente", f"--python={self.python}", origin]
        subprocess.run([BIN / "uv", *install], env=environment, check=True, timeout=900)
        shutil.rmtree(source)
        return pathlib.Path(places["UV_TOOL_BIN_DIR"], "corrente")

    def install(self, way: str) -> None:
        """From an `archive` or a `git` URL. The collections that it depends on come with the Python package ansible."""
        source, self.collections = self.source(), self.home / "collections"
        if way == "git":
            self.commit(source)
            origin = f"git+file://{source}"
        else:
            self.succeed("ansible-galaxy", "collection", "build", "--force", source, "--output-path", self.home)
            origin = str(next(self.home.glob("novacorrente-platform-*.tar.gz")))
        self.succeed("ansible-galaxy", "collection", "install", "--no-deps", origin)
        shutil.rmtree(source)
