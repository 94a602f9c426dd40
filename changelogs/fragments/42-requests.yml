---
minor_changes:
  - edge - With the profile ``standard``, the web application firewall takes less than half the time for a GET.
    A GET in HTTP/2 with neither ``Content-Type`` nor ``Content-Length`` may have a body of 1 MiB at most.
  - edge - nginx writes its access log in blocks, up to 0.1 s after a request.
  - edge - HAProxy has one thread unless ``edge_threads`` is above 2, which takes less processor time.
    ``edge_haproxy_threads`` sets another number.
bugfixes:
  - edge - The web application firewall kept a copy of each answer, so a large download could exhaust nginx's memory.
