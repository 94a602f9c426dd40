---
# Each variable is documented in meta/argument_specs.yml.
registry_directory: /var/lib/docker-registry
registry_memory_max: "{{ __platform_catalog.registry.limits.registry_memory_max | default('1G') }}"
registry_clean: true
registry_images: []
registry_source_authfile: ""
registry_skopeo: skopeo
registry_sources: {}
registry_push_to: ""
registry_architecture: amd64
registry_build_on: auto
registry_build_memory: ""
registry_locked: {}
