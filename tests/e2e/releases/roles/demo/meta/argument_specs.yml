---
argument_specs:
  main:
    short_description: A small tier for the tests of the release module
    description: One container that sleeps.
    options:
      demo_image:
        type: str
        required: true
        description: Image reference with digest.
      demo_secret:
        type: str
        required: true
        no_log: true
        description: Content of a secret file.
