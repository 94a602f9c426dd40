---
# The sample tables.
worker_memory_mib: 768
worker_scratch_mib: 128
worker_query_memory_mib: 256
worker_source_files:
  - path: sources/seattle-weather.csv
    src: '{{ inventory_dir }}/../../examples/pipeline/tables/seattle-weather.csv'
  - path: sources/iowa-electricity.csv
    src: '{{ inventory_dir }}/../../examples/pipeline/tables/iowa-electricity.csv'
  - path: sources/us-employment.csv
    src: '{{ inventory_dir }}/../../examples/pipeline/tables/us-employment.csv'
worker_tables: "{{ (lookup('ansible.builtin.file', inventory_dir ~ '/../../examples/pipeline/source/pipeline/sources.example.yml') | from_yaml).tables }}"
