---
minor_changes:
  - >-
    An application's gate and canary end once they have enough requests, after 10 seconds at the earliest. If the inventory sets ``rollout_gate_healthy_time``
    or ``platform_canary_seconds``, or ``platform_canary_requests`` is 0, they take their full time.
  - A rollback drains the bad release as soon as the old one answers.
  - >-
    GET and HEAD requests share connections to an application. Set ``retry: false`` for a server that keeps connections open and has only one thread.
    The first run after the upgrade rolls each application with a port or a proxy once.
  - Hosts keep a copy of the collection's modules in ``~root/.ansible/novacorrente``. ``platform_module_cache=false`` turns that off.
