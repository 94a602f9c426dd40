# SPDX-License-Identifier: GPL-3.0-or-later
"""A dictionary in place of a cluster, and releases for it. tests/e2e/kubernetes has the real one."""

import copy

from applications import catalog_with

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import Api
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, services, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import changes, objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import Wanted

CLUSTER = target.cluster_of("prod", {"addresses": ["192.0.2.1"]}, "platform")


class Killed(Exception):
    pass


class Stored(Api):
    """``writes`` is how many more it takes."""

    def __init__(self):
        super().__init__("", "", "platform")
        self.objects, self.writes = {}, 10**6
        # The command of each Job that has run. Those with the word `false` fail.
        self.ran = []

    def get(self, kind, name):
        return copy.deepcopy(self.objects.get((kind, name)))

    def request(self, method, path, *_more):
        item = self.get("Deployment", path.rpartition("/")[2])
        return {**item, "metadata": {**item["metadata"], "resourceVersion": "1"}}

    def find(self, kind, labels):
        return [self.get(*key) for key, item in self.objects.items() if key[0] == kind and labels.items() <= item["metadata"]["labels"].items()]

    def write(self):
        self.writes -= 1
        if self.writes < 0:
            raise Killed

    def apply(self, wanted, dry=False):
        if wanted["kind"] == "Job":
            wanted = self.get(*changes.key_of(wanted)) or self.run(wanted)
        if not dry:
            self.write()
            self.objects[changes.key_of(wanted)] = copy.deepcopy(wanted)
        return wanted

    def run(self, job):
        self.ran.append(job["spec"]["template"]["spec"]["containers"][0]["command"])
        ending = {"type": "Failed" if "false" in self.ran[-1] else "Complete", "status": "True", "message": "it ended"}
        return {**job, "metadata": {**job["metadata"], "uid": "1"}, "status": {"conditions": [ending]}}

    def delete(self, kind, name):
        self.write()
        self.objects.pop((kind, name), None)


def wanted(version="1", certificate="one", cluster=CLUSTER, user="", **keys):
    app, problems = spec.parse("my_shop", {"image": "shop", "kubernetes": "prod", "port": 8000, "health": "/health", **keys})
    assert problems == []
    providers, settings = services.providers_of(catalog_with({})[0]) if app["uses"] else {}, {"addresses": {"d1": "192.0.2.31"}}
    uses = {name: services.fields_of("my_shop", {}, providers[name]["offers"], settings, "seed", "") for name in app["uses"]}
    member = compose.Member(app, ImageConfig(f"shop:{version}", ["serve"], user=user), "prod", "", "example.org", providers, uses, "haproxy")
    release = objects.Builder(member, cluster, {"proxy.cfg": ""}, "Etc/UTC").release()
    return Wanted(release, objects.live_objects(cluster, "my_shop", {"ca.crt": "ca", "proxy.pem": certificate}, {}), [])


def of_kind(release, kind):
    return next(item for item in release.release["objects"] if item["kind"] == kind)
