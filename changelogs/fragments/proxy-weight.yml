---
bugfixes:
  - applications - on a host whose processors were all busy, the proxy beside an application took healthy services for
    dead and closed its connections to them. It now has a higher CPU weight than other containers.
