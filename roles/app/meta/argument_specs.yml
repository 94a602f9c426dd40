---
argument_specs:
  main:
    short_description: Run an entry of platform_apps
    description:
      - Stages the member of the application that the variable C(tier) names. The rollout includes this role once for each application.
      - C(docs/reference/applications.md) lists the keys of an application.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      app_proxy_image:
        type: str
        default: "{{ platform_images.haproxy | default('') }}"
        description: Image of the proxy beside each member. It is HAProxy 2.8 or newer with Lua, as the official image and Debian's package are.
