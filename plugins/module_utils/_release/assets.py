# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the scripts, style sheets and other files that pages name by a hash of their content, for all releases on a host.

A page of one release may ask a member of another one for them. The member's proxy then answers from here (roles/app/templates/release/config/proxy/assets.lua).

Private to this collection.
"""

from __future__ import annotations

import io
import os
import re
import shutil
import tarfile
import tempfile
import typing as t
import zipfile

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import ROOT, TreeFile, read_file, write_file

from . import overlay

# Also in assets.lua. Source maps and JSON are left out, as many images have such files and do not serve them.
ENDINGS = (".js", ".mjs", ".css", ".wasm", ".woff", ".woff2", ".ttf", ".otf", ".svg", ".png", ".jpg", ".jpeg", ".gif", ".webp", ".avif", ".ico")
PUBLIC = {"_next", "_nuxt", "assets", "browser", "build", "client", "dist", "htdocs", "html", "public", "static", "staticfiles", "www", "wwwroot"}
# Below a public directory, and above one.
PRIVATE = {".git", "cache", "server", "ssr"}
LIBRARIES = {"dist-packages", "doc", "gems", "javascript", "lib", "nodejs", "site-packages", "vendor"}
JAVA_LIBRARIES = {"lib", "libs", "jmods", "share", ".m2", ".gradle"}
NAME = re.compile(r"[\w.~@\[\]()+-]{1,120}", re.ASCII)
# A name that can be guessed must not match: its file may be the server's own code.
HEXADECIMAL = re.compile(r"(?:^|[.~_-])(?=[a-f]*\d)[0-9a-f]{8,}(?:$|[.~_-])")
# Eight letters of Base64 at the end, as Vite and esbuild write them.
BASE64 = re.compile(r"[.-]([\w-]{8})$", re.ASCII)
# Nuxt and SvelteKit put nothing but hashed files there.
ALL_HASHED = {"_nuxt", "immutable"}
MIB = 1024 * 1024
LARGEST_FILE, LARGEST_ARCHIVE, LARGEST_IMAGE = 32 * MIB, 512 * MIB, 256 * MIB
# The key and the content of each.
Assets = t.Iterator[t.Tuple[str, bytes]]


def image_id(reference: str) -> str:
    return reference.rpartition(":")[2][:16]


def is_hashed(name: str, folders: list[str]) -> bool:
    stem = name.rpartition(".")[0]
    if HEXADECIMAL.search(stem) or ALL_HASHED & set(folders):
        return True
    ending = BASE64.search(stem)
    # In Vite's directory also a hash that happens to look like a word.
    return bool(ending and (folders[-1] == "assets" or len(re.findall(r"[A-Z\d]", ending[1])) >= 3))


def is_excluded(folders: list[str]) -> bool:
    """Whether no file in this directory or below it is an asset."""
    public = next((at for at, folder in enumerate(folders) if folder in PUBLIC), len(folders))
    return "node_modules" in folders or bool(PRIVATE & set(folders[public:]) or LIBRARIES & set(folders[:public]))


def key_of(path: str) -> str:
    """The name under which a file of an image is kept. Empty for one that is no such asset."""
    *folders, name = path.strip("/").split("/")
    if not name.endswith(ENDINGS) or not NAME.fullmatch(name):
        return ""
    if PUBLIC.isdisjoint(folders) or is_excluded(folders):
        return ""
    # Next.js has a directory for each build.
    if folders[-2:-1] == ["static"] and re.fullmatch(r"[\w-]{16,64}", folders[-1]) and name.startswith("_"):
        return f"{folders[-1]}--{name}"
    return name if is_hashed(name, folders) else ""


def is_own_archive(path: str) -> bool:
    """A Java application, as opposed to one of its libraries."""
    return path.endswith((".jar", ".war")) and JAVA_LIBRARIES.isdisjoint(path.split("/")[:-1])


def assets_in_archive(file: t.IO[bytes]) -> Assets:
    try:
        with zipfile.ZipFile(file) as archive:
            for item in archive.infolist():
                if item.file_size <= LARGEST_FILE and (key := key_of(item.filename)):
                    yield key, archive.read(item)
    except (zipfile.BadZipFile, NotImplementedError):
        return


def assets_in(image: tarfile.TarFile, folder: str) -> Assets:
    """From a stream of all the image's files. ``folder`` takes temporary files."""
    for item in image:
        if not item.isreg():
            continue
        if item.size <= LARGEST_FILE and (key := key_of(item.name)):
            yield key, (image.extractfile(item) or io.BytesIO()).read()
        elif item.size <= LARGEST_ARCHIVE and is_own_archive(item.name):
            with tempfile.TemporaryFile(dir=folder) as copy:
                shutil.copyfileobj(image.extractfile(item) or io.BytesIO(), copy)
                yield from assets_in_archive(copy)


def may_have_assets(directory: str) -> bool:
    """A Java application may be where no other asset is."""
    folders = directory.strip("/").split("/")
    return JAVA_LIBRARIES.isdisjoint(folders) or not is_excluded(folders)


def candidates_in(layers: list[str]) -> list[overlay.File]:
    return overlay.files_in(layers, may_have_assets, lambda path: bool(key_of(path)) or is_own_archive(path))


def assets_of(candidates: t.Iterable[overlay.File]) -> Assets:
    for file in candidates:
        with open(file.stored, "rb") as stream:
            if file.size <= LARGEST_FILE and (key := key_of(file.path)):
                yield key, stream.read()
            elif file.size <= LARGEST_ARCHIVE and is_own_archive(file.path):
                yield from assets_in_archive(stream)


class Store:
    """files/ has the assets by key. lists/ has the keys of each image, and is written last."""

    def __init__(self, base: str) -> None:
        self.folder = os.path.join(base, "assets")
        self.files, self.lists = os.path.join(self.folder, "files"), os.path.join(self.folder, "lists")

    def has(self, image: str) -> bool:
        return os.path.exists(os.path.join(self.lists, image_id(image)))

    def add(self, image: str, assets: Assets) -> None:
        os.makedirs(self.files, 0o755, exist_ok=True)
        keys, size = set(), 0
        for key, content in assets:
            size += len(content)
            # The list is whole even then, so that the proxy never answers for a file that its application has.
            keys.add(key)
            if size <= LARGEST_IMAGE and not os.path.exists(os.path.join(self.files, key)):
                write_file(os.path.join(self.files, key), TreeFile(key, content, "0444"), ROOT)
        listed = "".join(f"{key}\n" for key in sorted(keys)).encode()
        write_file(os.path.join(self.lists, image_id(image)), TreeFile(image_id(image), listed, "0444"), ROOT)

    def keep_only(self, images: t.Iterable[str]) -> None:
        """The directories stay, since running proxies have them mounted."""
        wanted = {image_id(image) for image in images}
        keys: set[str] = set()
        for name in names_in(self.lists):
            if name in wanted:
                keys.update((read_file(os.path.join(self.lists, name)) or b"").decode().split())
            else:
                os.unlink(os.path.join(self.lists, name))
        for name in set(names_in(self.files)) - keys:
            os.unlink(os.path.join(self.files, name))


def names_in(folder: str) -> list[str]:
    return os.listdir(folder) if os.path.isdir(folder) else []
