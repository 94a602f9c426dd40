# SPDX-License-Identifier: GPL-3.0-or-later
"""One host, whose project `corrente init` writes from a Compose file."""

import datetime
import time

from plays import write_files

from harness import app_images, user_project
from harness.app_site import Site
from harness.installed import Installed


class Imported(Installed):
    def __init__(self, project, hosts):
        super().__init__(project, {"prod": "wheel"})
        self.site = Site(project, hosts, project.addresses[0])

    def use_image(self, folder, image, more=""):
        write_files(self.directory, {f"{folder}/Dockerfile": f"FROM {app_images.build(image)}\n{more}\n"})

    def init(self, **variables):
        """The only answer that a user would not give is where the lab has its images."""
        write_files(self.machine.home, {"answers.yml": {"init_sources": user_project.sources()}})
        where = (f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}")
        self.corrente("init", *where, "--compose=compose.yaml", f"--answers={self.machine.home}/answers.yml", **variables)

    def edit(self, change):
        self.project.edit("group_vars/all/apps.yml", lambda content: change(content["platform_apps"]))

    def deploy(self, *words):
        self.machine.commit(self.directory)
        return self.corrente("deploy", *words).stdout.decode()

    def back_up(self):
        """Returns a time that restores this backup."""
        self.corrente("backups", "--now")
        time.sleep(1)
        return datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")

    def drill(self):
        return self.site.on_host("systemctl start platform-backup-drill; cat /srv/platform/backup/reports/latest.md")
