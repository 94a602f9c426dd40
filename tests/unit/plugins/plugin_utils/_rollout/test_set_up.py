# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tasks validation and the set-up hand to Ansible, and for which hosts."""

import contextlib
import dataclasses

import pytest
from simulation import Platform, catalog_of

from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import Unchanged
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import Engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Subject
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import UNCLEAR
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.survey import Survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.set_up import SetUp
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.validation import Validation

ALL, FAILED = ["a", "b", "c"], {"failed": True, "msg": "It has failed."}
SERVING = dict.fromkeys(ALL, ["edge", "web"])
EMPTY = {"members": dict.fromkeys(ALL, []), "is_first": True, "changed": "abc"}
LEFT = {"c": {"members": ["old"], "jobs": ["nightly"]}}


class Case(Platform):
    """Three hosts that serve, of which some have ``changed``. ``answers`` has those to calls, by module.

    The further keywords are fields of the Survey or the Run, or else variables.
    """

    def __init__(self, changed="", services_due=False, answers=(), has_failed=False, **given):
        super().__init__(catalog_of("three hosts"), "new")
        surveyed = {field.name: given.pop(field.name) for field in dataclasses.fields(Survey) if field.name in given}
        self.surveyed, self.answers = Survey(**{"members": SERVING, **surveyed}), dict(answers)
        self.run.dry, self.run.apart = given.pop("dry", False), given.pop("apart", False)
        self.variables.update(given)
        same = [host for host in ALL if host not in changed]
        self.run.record.unchanged = Unchanged(same, services=not changed and not services_due)
        self.run.record.unchanged.machines = list(given.get("machines", ""))
        self.run.record.outcomes.update({(Subject("web"), "a"): UNCLEAR} if has_failed else {})
        self.engine, self.calls, self.tasks = Engine(self, self.tiers, self.hosts, "a"), [], []

    def flag(self, name, default=False):
        return self.variables.get(name, default)

    def survey(self):
        return self.surveyed

    def unchanged(self):
        return self.run.record.unchanged

    def go_through(self, phases):
        """Returns the tasks that are handed over, each with its hosts."""
        while True:
            due = list(advance(Branch(self.engine.proceed(phases)), None, None))
            while due:
                branch, call = due.pop(0)
                self.calls.append(call)
                due += advance(branch, self.answers.get(call.module, {}), None)
            if not self.run.record.place.handed:
                return ", ".join(f"{each.name} {''.join(each.hosts)}" for each in self.tasks)
            self.tasks += self.run.record.place.handed

    def set_up(self):
        """Goes through the phases of a deployment that may hand over a part of the set-up."""
        own = SetUp(self.engine)
        before = [own.check_images, own.ask_clusters, *own.phases(defers_monitoring=True), own.ask_other_hosts]
        after = [own.finish_clusters, own.remove_leftovers, own.provide_services]
        return self.go_through([*before, own.install_other_packages, *after])


WHOLE = "certificates abc, hosts abc, services abc"
APPS = {"changed": "abc", "machines": "abc"}
SET_UPS = {
    "nothing has changed": ({}, ""),
    "nothing has changed beside a host in no tier": ({"others": ["x"]}, ""),
    "one host": ({"changed": "b"}, WHOLE),
    "the daily check": ({"services_due": True}, ""),
    "its dry run with the roles": ({"services_due": True, "dry": True}, WHOLE),
    "only applications": (APPS, ""),
    "applications, and more on one host": ({"changed": "abc", "machines": "ab"}, WHOLE),
    "an application gives up a service": (
        {**APPS, "is_narrowed": True},
        "certificates abc, hosts abc, remove_apps abc, services abc",
    ),
    "data lose their application": ({**APPS, "former": {"a": {}}}, WHOLE),
    "a host in no tier": ({"changed": "b", "others": ["x"]}, "certificates abc, hosts abc, facts x, services abc"),
    "a new address": ({"changed": "b", "readdressed": ["b"]}, f"address b, {WHOLE}"),
    "the first deployment": (EMPTY, "certificates abc, hosts abc, packages_rest abc, services abc"),
    "its dry run": ({**EMPTY, "dry": True}, WHOLE),
    "the image gate": ({"image_scan_gate": True}, "image_gate abc"),
    "a cluster": ({"clusters": ["k"]}, "ask_clusters a, finish_clusters a"),
    "a cluster after a failure": ({"clusters": ["k"], "has_failed": True}, "ask_clusters a"),
    "a cluster in a run of one tier": ({"clusters": ["k"], "rollout_only": "web"}, "finish_clusters a"),
    "a leftover": ({"leftovers": LEFT}, "remove_apps abc"),
    "a leftover on a host in no tier": ({"leftovers": {"x": LEFT["c"]}}, "remove_apps abcx"),
    "a leftover in a cluster": ({"left_in_clusters": ["old"]}, "remove_apps abc"),
    "fewer services": ({"is_narrowed": True}, "remove_apps abc"),
    "a leftover after a failure": ({"leftovers": LEFT, "has_failed": True}, ""),
}


@pytest.mark.parametrize(("given", "handed"), SET_UPS.values(), ids=SET_UPS)
def test_the_tasks_of_the_set_up(given, handed):
    assert Case(**given).set_up() == handed


GROWN = {"changed": "abc", "members": {**SERVING, "c": []}}


@pytest.mark.parametrize(
    ("given", "name", "options"),
    [
        ({"changed": "b"}, "certificates", {"new": []}),
        (GROWN, "certificates", {"new": ["c"]}),
        ({**GROWN, "dry": True}, "certificates", {"new": []}),
        ({**GROWN, "apart": True}, "certificates", {"new": []}),
        ({"changed": "b"}, "hosts", {"changed": ["b"], "systems": ["b"], "monitors": True}),
        ({"changed": "b", "apart": True}, "hosts", {"changed": ["b"], "systems": [], "monitors": True}),
        ({"services_due": True, "dry": True}, "hosts", {"changed": [], "systems": [], "monitors": True}),
        ({"changed": "ab", "machines": "a"}, "hosts", {"systems": ["a", "b"], "machines": ["b"]}),
        (EMPTY, "hosts", {"changed": ALL, "systems": ALL, "monitors": False}),
        (EMPTY, "services", {"changed": ALL, "is_first": True, "succeeded": True}),
        ({"changed": "b", "has_failed": True}, "services", {"changed": ["b"], "is_first": False, "succeeded": False}),
        ({"leftovers": {"c": {"members": ["web", "old"], "jobs": []}}}, "remove_apps", {"gone": ["old"]}),
    ],
)
def test_what_the_tasks_are_told(given, name, options):
    case = Case(**given)
    case.set_up()
    (tasks,) = [each for each in case.tasks if each.name == name]
    assert {key: tasks.options[key] for key in options} == options


@pytest.mark.parametrize(
    ("given", "modules"),
    [
        ({}, ["push"]),
        ({"services_due": True, "dry": True}, []),
        ({"changed": "b"}, ["_probe_program", "_probe_program"]),
        ({"changed": "b", "answers": {"_probe_program": FAILED}}, ["_probe_program"]),
        ({"changed": "b", "readdressed": ["b"]}, []),
        ({"changed": "b", "dry": True}, []),
        (EMPTY, []),
    ],
)
def test_the_probe_watches_hosts_that_change_and_the_engine_pushes_if_none_does(given, modules):
    case = Case(**given)
    case.set_up()
    assert [call.module for call in case.calls] == modules
    assert bool(case.run.record.prober) == (len(modules) == 2)


def test_other_applications_get_their_certificates_and_firewall_before_the_rollout_and_their_backups_after_it():
    case = Case(**APPS)
    own = SetUp(case.engine)
    for phases, expected in (
        (own.phases(), "issue_certificates save_authority renew_certificates push host healing prometheus"),
        ([own.provide_services], "renew_certificates volume_backup backup"),
    ):
        case.calls.clear()
        assert not case.go_through(phases)
        made = {call.arguments.get("role", call.module) for call in case.calls} - {"_probe_program"}
        assert made == set(expected.split())
        assert [call.host for call in case.calls if call.arguments.get("role") in ("host", "backup")] == ALL


def test_a_new_certificate_of_a_service_needs_the_roles_after_all():
    case = Case(**APPS)
    case.unchanged = lambda: Unchanged(machines=[] if case.calls else ALL)
    assert case.set_up() == WHOLE


@pytest.mark.parametrize(
    ("module", "ends"),
    [("issue_certificates", True), ("push", True), ("write_trees", True), ("renew_certificates", False)],
)
def test_which_failures_beside_the_applications_end_the_run(module, ends):
    case = Case(answers={module: FAILED}, **APPS)
    case.set_up()
    assert not case.run.succeeded() and bool(case.run.record.findings) == ends


def test_a_push_that_fails_ends_the_run():
    case = Case(answers={"push": FAILED}, leftovers=LEFT)
    assert not case.set_up() and case.run.record.findings == ["Nothing was changed. It has failed."]


@pytest.mark.parametrize(
    ("given", "handed"),
    [({}, ""), ({"changed": "b", "others": ["x"]}, "facts abcx"), ({"changed": "b", "rollout_only": "web"}, "")],
)
def test_a_plan_reads_the_facts_only_if_a_host_has_changed(given, handed):
    case = Case(**given)
    assert case.go_through([SetUp(case.engine).read_facts]) == handed


@pytest.mark.parametrize(("has_failed", "hosts"), [(False, ["a", "b", "c"]), (True, ["a", "b"])])
def test_only_the_hosts_that_lack_a_list_get_it(has_failed, hosts):
    lists = {"former": {"a": {}, "x": {}}, "clusters_before": {"b": {}}, "clusters_after": {"c": {}}}
    case = Case(has_failed=has_failed, **lists)
    assert not case.go_through([SetUp(case.engine).record_lists, SetUp(case.engine).forget_clusters])
    assert [call.host for call in case.calls] == hosts


NEW = {"inspect": {"unasked": ["b", "c"], "new_address": ["a", "b"]}}
VALIDATIONS = {
    "all hosts answer": ({}, True, ""),
    "new hosts": ({"answers": {"inspect": {"unasked": ["b", "c"]}}}, True, "ask_hosts bc"),
    "a new address": ({"answers": NEW}, True, "ask_hosts bc, try_address ab"),
    "a new address without a deployment": ({"answers": NEW}, False, "ask_hosts bc"),
    "a new address in a dry run": ({"answers": NEW, "dry": True}, True, "ask_hosts bc"),
    "no host tells its CA": ({"answers": {"load_authority": {"refused": True}}}, True, "load abc, load abc"),
}


@pytest.mark.parametrize(("given", "deploys", "handed"), VALIDATIONS.values(), ids=VALIDATIONS)
def test_the_tasks_of_validation(given, deploys, handed):
    case = Case(**given)
    assert case.go_through(Validation(case.engine, deploys).phases()) == handed and case.run.record.is_valid


@pytest.mark.parametrize(("answer", "options"), [({}, []), ({"refused": True}, [{"validates": False}])])
def test_a_run_without_validation_leaves_a_refusal_to_ansible(answer, options):
    case = Case(answers={"load_authority": answer})
    case.go_through([Validation(case.engine).begin])
    assert [each.options for each in case.tasks] == options and not case.calls[0].arguments["asks"]


def test_no_host_is_set_up_after_an_error_of_validation():
    case = Case(changed="abc", answers={"findings": FAILED})
    assert not case.go_through([*Validation(case.engine).phases(), *SetUp(case.engine).phases()])
    assert case.run.record.findings == ["It has failed."] and not case.run.record.is_valid


@pytest.mark.parametrize(("is_new", "inspections"), [(False, 1), (True, 2)])
def test_the_inventory_is_checked_again_with_a_newer_ca(is_new, inspections):
    made, answers = [], {"load_authority": {"changed": is_new}}
    engine = Case().engine
    proceeding, answer = engine.proceed(Validation(engine).phases()), None
    with contextlib.suppress(StopIteration):
        while True:
            made.append(proceeding.send(answer).module)
            answer = answers.get(made[-1], {})
    assert made.count("inspect") == inspections and made[-1] == "findings"


@pytest.mark.parametrize(
    ("members", "unstarted"),
    [(SERVING, []), ({**SERVING, "a": []}, []), (dict.fromkeys(ALL, ["edge"]), ["web"]), ({"a": ["edge"]}, [])],
)
def test_the_probe_waits_for_an_application_unless_all_its_hosts_are_known_to_lack_it(members, unstarted):
    assert Survey(members).unstarted(catalog_of("three hosts")) == unstarted
