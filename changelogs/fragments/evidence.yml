---
minor_changes:
  - rollout - only the first member that gets a release is watched for 10 s. Later members pass as soon as their gate's
    own measure holds, and up to half of an application's members change together. An inventory that sets
    ``rollout_gate_healthy_time`` or ``platform_canary_seconds`` keeps its waits, one member at a time.
  - rollout - a canary needs 20 requests of visitors in place of 100 (``platform_canary_requests``), and does not wait
    for pages with fewer than 10 visits in an hour.
  - rollout - a canary no longer takes the requests of Prometheus and of the uptime check for visitors.
  - platform - with ``platform_light_idle``, a proxy checks only the master of Redis while that works, and monitoring
    polls every 30 s also without ``platform_small_monitoring``.
  - healing - with ``platform_light_idle``, the healer asks the proxy of a worker itself, and Docker does so rarely.
bugfixes:
  - probe - the label of a tier no longer runs off the edge of the report's timeline.
