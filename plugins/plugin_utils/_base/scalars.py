# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A value as one scalar of a YAML or Compose file. Pure.

Private to this collection.
"""

from __future__ import annotations

import json
import re
import typing as t

import yaml

PLAIN = re.compile(r"[A-Za-z0-9/_][A-Za-z0-9/_.@+=:-]*(?<!:)")
# What one of the readers of YAML 1.1 and 1.2 takes for a number or a boolean, though PyYAML does not.
OTHER_TYPE = re.compile(r"[0-9][0-9_]*(\.[0-9_]*)?([eE][-+]?[0-9]+)?|0[oOxXbB][0-9a-fA-F_]+|[yYnN]")


def yaml_text(value: t.Any, quoted: bool = False) -> str:
    """Simple words are not quoted unless the caller asks for it: files that stay the same keep their release."""
    text = str(value)
    is_text = yaml.resolver.Resolver().resolve(yaml.ScalarNode, text, (True, False)).endswith(":str")
    if not quoted and PLAIN.fullmatch(text) and is_text and not OTHER_TYPE.fullmatch(text):
        return text
    return re.sub("[\x7f-\x9f\u2028\u2029\ufeff]", lambda match: f"\\u{ord(match[0]):04x}", json.dumps(text, ensure_ascii=False))


def compose_text(value: t.Any, quoted: bool = False) -> str:
    """Compose would replace what follows a single dollar sign."""
    return yaml_text(str(value).replace("$", "$$"), quoted)
