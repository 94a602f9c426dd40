---
# The workers of the pipeline. Their entry in all/apps.yml reads these variables.
worker_memory_mib: 2048

# The tables, in the form of examples/pipeline/source/pipeline/sources.example.yml.
# worker_tables: []
