---
bugfixes:
  - app role - on a busy host the proxy could pass a held connection to Redis while two servers still claimed to be the
    master. It now closes that connection.
