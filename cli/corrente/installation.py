# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes Ansible use the collection and the programs that were installed with this command."""

from __future__ import annotations

import configparser
import functools
import os
import pathlib
import sysconfig
import time

DEFAULT_COLLECTIONS = "~/.ansible/collections:/usr/share/ansible/collections"
# When the command began, on the monotonic clock. This module is among the first that it imports.
STARTED = time.monotonic()


def collections() -> pathlib.Path:
    """The directory that has ansible_collections: site-packages, or in a checkout the one with a link to it."""
    packages = pathlib.Path(__file__).resolve().parents[1]
    return packages if (packages / "ansible_collections").is_dir() else packages.parent / ".ansible" / "collections"


def collection() -> pathlib.Path:
    return collections() / "ansible_collections" / "novacorrente" / "platform"


def version() -> str:
    """Reads the version from galaxy.yml, since a checkout has no package's metadata."""
    return (collection() / "galaxy.yml").read_text(encoding="utf-8").partition("\nversion: ")[2].partition("\n")[0]


def cache_directory() -> pathlib.Path:
    return pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "corrente")


def configured_collections() -> str:
    config = configparser.ConfigParser(interpolation=None, strict=False, inline_comment_prefixes=(";",))
    config.read(os.environ.get("ANSIBLE_CONFIG", []), encoding="utf-8")
    return config.get("defaults", "collections_path", fallback=DEFAULT_COLLECTIONS)


def prepare(root: pathlib.Path | None) -> None:
    """Sets the environment of this process and its children. Ansible reads it when it is imported."""
    if root:
        os.environ.setdefault("ANSIBLE_CONFIG", str(root / "ansible.cfg"))
    paths = [str(collections())]
    for path in (os.environ.get("ANSIBLE_COLLECTIONS_PATH") or configured_collections()).split(os.pathsep):
        paths.append(os.path.join(root or os.getcwd(), os.path.expanduser(path)))
    os.environ["ANSIBLE_COLLECTIONS_PATH"] = os.pathsep.join(dict.fromkeys(paths))
    # A rollout's probe ends with this process if it cannot find its playbook's.
    os.environ["PLATFORM_COMMAND_PID"] = str(os.getpid())
    # pipx and uv put only `corrente` on the path.
    os.environ["PATH"] = os.pathsep.join([sysconfig.get_path("scripts"), os.environ.get("PATH", os.defpath)])


@functools.cache
def load_ansible() -> None:
    """Call it before the first import of the collection."""
    from ansible.utils import collection_loader

    if not vars(collection_loader)["AnsibleCollectionConfig"].collection_finder:
        from ansible.plugins.loader import init_plugin_loader

        init_plugin_loader()
