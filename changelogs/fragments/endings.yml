---
bugfixes:
  - >-
    rollback, rollback_with_data, restore - a run that has done its work no longer fails because a host has missed a
    release. It names the member, and ``corrente deploy`` starts it.
  - >-
    corrente rollback - differences of the inventory are listed once each, and no longer as an error. The exit status is
    still 3.
  - >-
    site - a failed migration no longer advises ``rollback --with-data`` if its database has refused the login. Where it
    is advised, the run says that it sets writes aside.
  - >-
    plan - a changed variable is named once, and not for each container, command and host.
  - >-
    plan - it says when ``cpus`` is lowered to the number of the host's processors.
  - >-
    gates - a container that crashes no longer shows the code 0, or advice about its port.
  - >-
    corrente - a missing or wrong vault password is reported with the path of its file.
