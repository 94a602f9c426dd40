---
argument_specs:
  main:
    short_description: Stage the release of the greeter
    options:
      greeter_text:
        description: The answer to every request.
        type: str
        default: hello
      greeter_status:
        description: The status of every answer. The gate accepts 200 only.
        type: int
        default: 200
