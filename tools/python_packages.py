# SPDX-License-Identifier: GPL-3.0-or-later
"""Install .venv at the versions of requirements.txt: python_packages.py deployment | lab.

A deployment gets the dependencies in pyproject.toml. The lab gets all of requirements.txt, which includes them.
"""

from __future__ import annotations

import fcntl
import hashlib
import http.client
import importlib.util
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parent.parent
# For a Python without ensurepip, such as Debian's without python3-venv. pip runs from its wheel.
PIP_FOLDER = "f3/6e/1736e5b4ae2b778ef2f81c47d797de9f891d4d8acb047a24ca37a60294dd"
PIP_URL = f"https://files.pythonhosted.org/packages/{PIP_FOLDER}/pip-26.2.1-py3-none-any.whl"
PIP_SHA256 = "71138adf1f4ca900cdb7d289c21b7494329f2332b6d85f0e1c42108c0384ed3e"
UV_SETTINGS = {"UV_SYSTEM_CERTS": "1", "UV_LINK_MODE": "hardlink", "UV_NO_PROGRESS": "1", "UV_HTTP_TIMEOUT": "120"}
IS_ACCEPTED = "import sys; print((3, 11) <= sys.version_info[:2] <= (3, 15))"


class Failure(Exception):
    """What went wrong, and what to do."""


def run(*words: str | pathlib.Path) -> None:
    """Run a step of the installation, which shows its own errors."""
    environment = {**os.environ, **UV_SETTINGS, "UV_CACHE_DIR": str(ROOT / ".cache/uv")}
    if subprocess.run(words, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, check=False).returncode:
        raise Failure("The Python packages could not be installed. Fix the error above, and run the command again.")


def output_of(*words: str | pathlib.Path) -> str:
    """Return what a program prints, or nothing if it is missing or fails."""
    try:
        return subprocess.run(words, capture_output=True, text=True, check=True).stdout
    except (OSError, subprocess.CalledProcessError):
        return ""


def text_of(file: pathlib.Path) -> str:
    """Return a file's text, or nothing if it is missing."""
    return file.read_text().strip() if file.is_file() else ""


def hash_of(name: str) -> str:
    """Return a short hash of a file of the clone."""
    return hashlib.sha256((ROOT / name).read_bytes()).hexdigest()[:32]


def download_pip(folder: pathlib.Path) -> pathlib.Path:
    """Download pip's wheel into a folder and check it. Return the path that Python can run."""
    advice = f"Try again, or run `sudo apt install python{sys.version_info.major}.{sys.version_info.minor}-venv` first."
    try:
        with urllib.request.urlopen(PIP_URL, timeout=60) as answer:
            content = answer.read()
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"This Python has no pip, and its download failed: {error}\n{advice}") from None
    if hashlib.sha256(content).hexdigest() != PIP_SHA256:
        raise Failure(f"This Python has no pip, and its download has the wrong checksum.\n{advice}")
    wheel = folder / PIP_URL.rpartition("/")[2]
    wheel.write_bytes(content)
    return wheel / "pip"


def install_uv() -> pathlib.Path:
    """Install the locked version of uv into .cache/tools unless it is there. Return its path."""
    folder = ROOT / ".cache/tools"
    uv, version = folder / "bin/uv", re.findall(r"(?m)^uv==(\S+)", text_of(ROOT / "requirements.txt"))[0]
    if output_of(uv, "--version").split()[1:2] != [version]:
        has_pip = importlib.util.find_spec("ensurepip") is not None
        run(sys.executable, "-m", "venv", "--clear", *([] if has_pip else ["--without-pip"]), folder)
        pip = ["-m", "pip"] if has_pip else [str(download_pip(folder))]
        options = ["--quiet", "--disable-pip-version-check", "--retries=10"]
        run(folder / "bin/python", *pip, "install", *options, f"uv=={version}")
    return uv


def install(purpose: str) -> None:
    """Bring .venv up to date. Its stamp says what it has, and is missing during an installation."""
    venv = ROOT / ".venv"
    python, stamp, place = venv / "bin/python", venv / ".stamp", venv / ".place"
    stamps = {"lab": f"{hash_of('requirements.txt')} Python {platform.python_version()}"}
    stamps["deployment"] = f"{stamps['lab']} {hash_of('pyproject.toml')}"
    # The programs in a virtual environment have its path in their first line.
    has_moved = text_of(place) not in ("", str(venv.resolve()))
    is_usable = bool(text_of(stamp)) and python.exists() and (venv / "bin/ansible-playbook").exists() and not has_moved
    if is_usable and text_of(stamp) in (stamps["lab"], stamps[purpose]):
        return
    print(f"  Installing the Python packages for the {purpose} into .venv", flush=True)
    uv = install_uv()
    stamp.unlink(missing_ok=True)
    # An interrupted installation may have left half a package.
    if not is_usable or output_of(python, "-c", IS_ACCEPTED) != "True\n":
        shutil.rmtree(venv.resolve(), ignore_errors=True)
        run(uv, "venv", "--quiet", "--no-project", "--python", os.path.realpath(sys.executable), venv.resolve())
    place.write_text(f"{venv.resolve()}\n")
    if purpose == "lab":
        run(uv, "pip", "sync", "--quiet", "--python", python, "requirements.txt")
    else:
        run(uv, "pip", "install", "--quiet", "--python", python, "-r", "pyproject.toml", "-c", "requirements.txt")
    stamp.write_text(f"{stamps[purpose]}\n")


def main(arguments: list[str]) -> str | None:
    """Install under a lock, so that a second run waits for the first. Return the error, if any."""
    if arguments not in (["deployment"], ["lab"]):
        return "Usage: python_packages.py deployment | lab"
    try:
        (ROOT / ".cache").mkdir(exist_ok=True)
        with (ROOT / ".cache/packages.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            install(arguments[0])
    except (Failure, OSError) as error:
        return f"\n{error}"
    except KeyboardInterrupt:
        return "\nInterrupted. Run the command again to continue."
    return None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
