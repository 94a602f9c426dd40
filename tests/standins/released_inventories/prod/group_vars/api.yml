---
# The API. Its entry in all/apps.yml reads these variables.
api_memory_mib: 2048

# Tables that may be read without logging in.
# api_public_tables: []

# Seconds that a login lasts, and that an answer is kept in the cache.
# api_token_ttl: 3600
# api_cache_ttl: 0
