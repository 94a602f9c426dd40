---
# Each variable is documented in meta/argument_specs.yml.
app_proxy_image: "{{ platform_images.haproxy | default('') }}"
