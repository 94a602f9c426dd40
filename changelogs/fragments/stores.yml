---
bugfixes:
  - >-
    redis - an empty queue waits for as long as a server that may have the data is stopped. It used to start after
    ``redis_start_patience``, and erased that server's data. With several members, the first deployment restarts the
    Sentinels one at a time, and no server.
