# SPDX-License-Identifier: GPL-3.0-or-later
"""An image of PostgreSQL with two major versions, and data that an upgrade has to carry over. It needs micromamba."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile

from plays import REPOSITORY

OLD, NEW = 17, 18
SCHEMA = """
CREATE EXTENSION IF NOT EXISTS pg_trgm;
CREATE EXTENSION IF NOT EXISTS vector;
CREATE COLLATION german (provider = icu, locale = 'de');
CREATE TABLE things (id serial PRIMARY KEY, name text COLLATE german UNIQUE, note text, place vector(2));
ALTER TABLE things ALTER note SET (n_distinct = -1);
CREATE INDEX things_note ON things USING gin (note gin_trgm_ops);
INSERT INTO things (name, note, place) SELECT 'Ä' || n, md5(n::text), ARRAY[n, 1] FROM generate_series(1, 20000) n;
UPDATE things SET note = (SELECT string_agg(note, '') FROM things) WHERE id = 1;
CREATE UNLOGGED TABLE cache AS SELECT 1 AS entry;
SELECT lo_from_bytea(4711, 'a large object');
"""
CONTENT = "SELECT md5(string_agg(things::text, '' ORDER BY id) || lo_get(4711)::text) FROM things"


def add_next_version(image: str) -> str:
    """Returns the new image's name."""
    tag = f"{image}-and-{NEW}"
    with tempfile.TemporaryDirectory() as folder:
        context = pathlib.Path(shutil.copytree(REPOSITORY / "images/postgresql", f"{folder}/context"))
        shutil.copy(shutil.which("micromamba") or "micromamba", context)
        (context / "Dockerfile").write_text(f"FROM {image}\n" + (context / "Dockerfile.next-version").read_text())
        proxies = [f"--build-arg={name}" for name in os.environ if name.lower().endswith("_proxy")]
        options = ["--network=host", "--force-rm", "--quiet", f"--tag={tag}", "--label=novacorrente_lab_inputs=e2e"]
        subprocess.run(["docker", "build", *options, *proxies, context], check=True, timeout=1200)
    return tag
