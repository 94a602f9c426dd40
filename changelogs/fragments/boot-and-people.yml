---
security_fixes:
  - >-
    host - viewers and deployers reach no container, no application's proxy and no loopback port from their shells or
    by ``ssh -L``. A proxy logs in for any client, so they could write to Redis and call private applications without a
    password. A tier of your own admits them with ``people`` on a port of its descriptor.
bugfixes:
  - >-
    app - after a boot, an application or a job starts when its proxy and the services in its ``uses`` answer, or after
    5 minutes. One that connects only once stayed broken.
  - >-
    corrente status and status.yml - an application whose routes answer with a server error, or that fails its
    ``health`` check, is no longer shown as healthy.
