# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that module_cache.py sends to a host's Python, followed by a call of launch()."""

import sys

# Python would import from the working directory, which belongs to the user who logged in.
sys.path = [folder for folder in sys.path if folder]

import importlib  # noqa: E402
import io  # noqa: E402
import json  # noqa: E402
import os  # noqa: E402
import pwd  # noqa: E402

# Another controller may still use an older copy.
KEEP_SECONDS = 86400
NEEDED_BYTES = 32 * 2**20


def cache_directory() -> str:
    """Raises OSError if somebody else could write there."""
    home = pwd.getpwuid(os.geteuid()).pw_dir
    folder, disk = os.path.join(home, ".ansible", "novacorrente"), os.statvfs(home)
    if os.geteuid() == 0 and disk.f_bavail * disk.f_frsize < NEEDED_BYTES:
        # A rollback has to work on a full disk.
        folder = "/run/novacorrente-modules"
    os.makedirs(folder, 0o700, exist_ok=True)
    for path in (folder, os.path.dirname(folder)):
        status = os.stat(path)
        if status.st_uid != os.geteuid() or status.st_mode & 0o022:
            raise PermissionError(path)
    return folder


def unpack(archive: str, copy: str) -> None:
    """The copy gets its name once all files are on disk, so a power cut leaves no half of one."""
    import base64
    import shutil
    import tempfile
    import time
    import zipfile

    for entry in os.scandir(os.path.dirname(copy)):
        if entry.stat().st_mtime < time.time() - KEEP_SECONDS:
            os.rename(entry.path, entry.path + ".old")
            shutil.rmtree(entry.path + ".old", ignore_errors=True)
    new = tempfile.mkdtemp(dir=os.path.dirname(copy))
    try:
        zipfile.ZipFile(io.BytesIO(base64.b64decode(archive))).extractall(new)
        for folder, _folders, names in os.walk(new):
            for name in (*names, "."):
                descriptor = os.open(os.path.join(folder, name), os.O_RDONLY)
                os.fsync(descriptor)
                os.close(descriptor)
        os.rename(new, copy)
    finally:
        shutil.rmtree(new, ignore_errors=True)


def launch(module: str, arguments: str, version: str, archive: str) -> None:
    """An answer with the key module_cache means that the module has not run."""
    try:
        copy = os.path.join(cache_directory(), version)
        if not os.path.isdir(copy):
            if not archive:
                print(json.dumps({"module_cache": "missing"}))
                return
            unpack(archive, copy)
        if copy not in sys.path:
            sys.path.insert(0, copy)
            sys.modules.pop("ansible_collections", None)
        main = importlib.import_module(module).main
    except Exception as error:
        print(json.dumps({"module_cache": repr(error)}))
        return
    # A module that is run by hand reads its arguments from standard input.
    sys.argv, sys.stdin = [module], io.TextIOWrapper(io.BytesIO(arguments.encode()))
    try:
        main()
    except Exception as error:
        print(json.dumps({"failed": True, "msg": f"Module failed: {type(error).__name__}: {error}"}))
