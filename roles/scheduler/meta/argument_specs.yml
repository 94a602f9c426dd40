---
argument_specs:
  main:
    short_description: Run a member of the pipeline's scheduler
    description:
      - A preset of C(platform_apps), which the group C(scheduler) turns on.
      - The scheduler puts a run on the queue at each scheduled time. Several members agree in Redis, so that each run is queued once.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      scheduler_image:
        type: str
        default: '{{ platform_images.pipeline }}'
        description: Image reference with digest.
      scheduler_uid:
        type: int
        default: 10003
        description: User and group number that the container runs as.
      scheduler_memory_mib:
        type: int
        default: 256
        description: Memory limit in MiB.
      scheduler_cpus:
        type: float
        default: 0.5
        description: Limit in CPUs.
      scheduler_log_level:
        type: str
        default: info
        choices:
          - debug
          - info
          - warning
          - error
        description: Log level.
      scheduler_cron:
        type: str
        default: 0 2 * * *
        description: When a run starts, as five cron fields.
      scheduler_time_zone:
        type: str
        default: '{{ platform_time_zone }}'
        description: Time zone of O(scheduler_cron), such as V(America/Sao_Paulo).
      scheduler_misfire_seconds:
        type: int
        default: 21600
        description: A run that was missed is still started when it is not older than this, in seconds.
      scheduler_sentinels:
        type: list
        default: []
        elements: str
        description: Sentinels as C(host:port), in place of the proxy. They need C(redis_pipeline_password).
      scheduler_redis_username:
        type: str
        default: pipeline
        description: Redis user, if C(redis_pipeline_password) is set.
