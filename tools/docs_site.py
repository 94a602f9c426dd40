# SPDX-License-Identifier: GPL-3.0-or-later
"""Hooks of mkdocs.yml. The pages are written for the repository: this adds those outside of docs/ to the site, and adapts the links between them."""

from __future__ import annotations

import fnmatch
import importlib
import posixpath
import re
import typing as t
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# The path in the site, by the path in the repository.
ADDED = {
    "README.md": "index.md",
    "README.pt-BR.md": "pt-BR.md",
    "CONTRIBUTING.md": "contributing.md",
    "inventories/README.md": "guides/inventories.md",
    **{f"roles/{page.parent.name}/README.md": f"reference/roles/{page.parent.name}.md" for page in ROOT.glob("roles/*/README.md")},
}
SOURCES = {site: source for source, site in ADDED.items()}


def on_config(config: t.Any) -> None:
    # In mkdocs.yml this needs a Python tag, which the YAML linters refuse.
    fence = {"name": "mermaid", "class": "mermaid", "format": importlib.import_module("pymdownx.superfences").fence_code_format}
    config.mdx_configs["pymdownx.superfences"] = {"custom_fences": [fence]}


def expanded(entry: t.Any, pages: list[str]) -> t.Any:
    """An entry of the navigation, with the matching pages in place of each pattern."""
    if isinstance(entry, list):
        return [expanded(each, pages) for each in entry]
    if isinstance(entry, dict):
        return {title: expanded(each, pages) for title, each in entry.items()}
    return fnmatch.filter(pages, entry) if "*" in entry else entry


def on_files(files: t.Any, config: t.Any) -> t.Any:
    structure = importlib.import_module("mkdocs.structure.files")
    added = [structure.File.generated(config, site, abs_src_path=str(ROOT / source)) for source, site in ADDED.items()]
    ordered = sorted([*files, *added], key=structure.file_sort_key)
    config.nav = expanded(config.nav, [file.src_uri for file in ordered])
    return structure.Files(ordered)


def on_page_markdown(markdown: str, page: t.Any, config: t.Any, files: t.Any) -> str:
    here = page.file.src_uri
    folder = posixpath.dirname(SOURCES.get(here, f"docs/{here}"))

    def adapted(link: re.Match[str]) -> str:
        target = posixpath.normpath(posixpath.join(folder, link[0]))
        if target in ADDED or target.startswith("docs/"):
            return posixpath.relpath(ADDED.get(target, target.removeprefix("docs/")), posixpath.dirname(here) or ".")
        return f"{config.repo_url}/blob/main/{target}"

    return re.sub(r"(?<=\]\()[\w./-]+(?=[#)])", adapted, markdown)
