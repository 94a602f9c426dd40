# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible.plugins.action.normal import ActionModule as Normal

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import CachedModuleAction


class ActionModule(CachedModuleAction, Normal):
    """The action of the modules that meta/runtime.yml names: Ansible's own, with the module cache."""
