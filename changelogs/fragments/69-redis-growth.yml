---
bugfixes:
  - redis - one member can grow to three. A change of members no longer restarts the cache or the queue.
