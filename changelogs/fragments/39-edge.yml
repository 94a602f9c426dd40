---
minor_changes:
  - edge - a change of routes, host names, limits, exclusions or rules reloads nginx and HAProxy, and no longer restarts them. The first rollout with this
    version restarts the edge once.
  - edge - the new ``edge_waf_mode`` ``standard``, the default of the profile ``standard``, blocks attacks in the URL and headers and logs those in bodies.
    That profile also allows bodies of 1 GiB, and sets ``edge_waf_lenient``.
  - edge - Core Rule Set 4.28 is tested as ``edge_waf_rule_set``. Upstream support for version 3.3, which the image has, has ended.
  - edge - nginx's directory for request bodies has half of ``edge_nginx_memory_mib``. If ``edge_max_body_mib`` is above an eighth of that, bodies that the
    firewall does not check are passed on as they arrive.
  - waf_exclusions - the new playbook proposes ``edge_waf_exclusions`` from the firewall's log.
  - release - the new option ``reloadable`` names directories of a release whose change needs only a reload.
