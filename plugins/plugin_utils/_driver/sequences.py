# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the phases of a sequence by its name, which a playbook gives as `rollout_sequence`."""

from __future__ import annotations

import functools
import json

from .._backup.inventory import Stores
from .._base import hosts_off
from .._rollout.engine import Engine, Phase
from .._rollout.run.place import Tasks, Work
from .._rollout.sequences import deployment, restore
from .._rollout.sequences.data_import import DataImport
from .._rollout.sequences.data_rollback import DataRollback
from .._rollout.sequences.empty_stores import EmptyStores
from .._rollout.sequences.ending import Ending
from .._rollout.sequences.page_switch import PageSwitch
from .._rollout.sequences.recovery import Recovery
from .._rollout.sequences.set_up import SetUp
from .._rollout.sequences.validation import Validation
from .site import Site

# A restore goes on without its controller, so Ctrl-C must not release the lock.
OUTLIVING = ("restore", "rollback with data")


def phases_of(name: str, site: Site, engine: Engine) -> list[Phase]:
    """Some are parts of a run, for a playbook that has plays of its own in between."""
    guards = EmptyStores(engine, functools.cache(lambda: stores_and_backup_host(site))).phases()
    match name:
        case "deployment":
            return deployment.deployment(engine, guards=guards)
        case "validation":
            return Validation(engine, deploys=engine.flag("__validate_deploys")).phases()
        case "one tier":
            return deployment.one_tier(engine, guards)
        case "rolling update":
            return [*Validation(engine).phases(), *deployment.one_tier(engine, guards)]
        case "rollback":
            return deployment.rollback(engine)
        case "plan" | "quick plan":
            return deployment.plan(engine, inspects=name != "plan")
        case "move":
            return deployment.move(engine, json.loads(site.value("__move_old")["stdout"])["moved"])
        case "renewal":
            return deployment.renewal(engine)
        case "escrow":
            ending = Ending(engine)
            return [*deployment.opening(engine), lambda: ending.store_secrets(True, with_records=True), ending.close]
        case "cleaning":
            return [*deployment.opening(engine), engine.read_releases, *Ending(engine).phases()]
        case "maintenance page":
            return PageSwitch(engine, site.value("deploy_app"), site.value("__page_is_on")).phases()
        case "opening":
            return deployment.opening(engine)
        case "set-up":
            return SetUp(engine).phases()
        case "services":
            return [SetUp(engine).provide_services]
        case "restarts":
            return [engine.recall_restarts, engine.ask_hooks, *engine.deciding()]
        case "maintenance":
            return engine.maintaining()
        case "closing":
            return Ending(engine).phases()
        case "recovery" | "end of recovery" | "rebuild" | "restore" | "rollback with data" | "import":
            return phases_on_data(name, site, engine)
    raise ValueError(f"rollout_sequence is {name!r}, which is no sequence of _driver/sequences.py.")


def stores_and_backup_host(site: Site) -> tuple[Stores, str]:
    inputs = site.context()
    return Stores(inputs.raw, inputs.templar), "".join(hosts_off.acting(inputs.groups.get("backup", ())))


def phases_on_data(name: str, site: Site, engine: Engine) -> list[Phase]:
    stores, host = stores_and_backup_host(site)
    given = engine, stores, host, site.checks
    match name:
        case "recovery":
            return Recovery(*given).building()
        case "end of recovery":
            return Recovery(*given).starting_again()
        case "rebuild":
            return Recovery(*given).rebuilding()

    def confirm() -> list[Work]:
        if name == "restore" and (refused := restore.refusal(stores, site.value("platform_name"))):
            engine.end(refused)
        return []

    def read_facts() -> list[Work]:
        """Lets the hosts tell which data their applications have."""
        return [Tasks("facts", engine.everybody, options={"as_root": True})]

    if name == "restore":
        sharing = site.context().deployed.sharing() if stores.options.app else {}
        work = restore.Restore(*given, home=site.value("backup_home", host=host), sharing=sharing).phases()
    elif name == "import":
        keys = "db_import_app", "db_import_service", "db_import_host", "db_import_file", "db_import_from"
        app, service, member, file, source = (str(site.value(key) or "") for key in keys)
        work = DataImport(*given, app=app, service=service, host=member, file=file, source=source).phases()
    else:
        work = data_rollback_of(site, engine).phases()
    return [confirm, *deployment.opening(engine), read_facts, *work, *Ending(engine).phases()]


def data_rollback_of(site: Site, engine: Engine) -> DataRollback:
    stores, host = stores_and_backup_host(site)
    app, point = str(site.value("rollback_app") or ""), str(site.value("rollback_point") or "")
    sharing = site.context().deployed.sharing()
    return DataRollback(engine, stores, host, site.checks, app=app, point=point, sharing=sharing)
