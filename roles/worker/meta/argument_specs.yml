---
argument_specs:
  main:
    short_description: Run a member of the pipeline's workers
    description:
      - A preset of C(platform_apps), which the group C(worker) turns on.
      - Workers take pipeline runs from the queue in Redis and bring tables from their sources through bronze and silver to gold.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      worker_image:
        type: str
        default: '{{ platform_images.pipeline }}'
        description: Image reference with digest.
      worker_uid:
        type: int
        default: 10002
        description: User and group number that the container runs as.
      worker_memory_mib:
        type: int
        default: 1024
        description: Memory limit in MiB.
      worker_cpus:
        type: float
        default: 1.0
        description: Limit in CPUs.
      worker_kubernetes:
        type: dict
        default: {}
        version_added: 0.5.0
        description:
          - The key C(kubernetes) of its entry. The workers then run in that cluster, and not on the group's hosts.
          - Pods get the variables of the group's first host by name. C(inventories/kubernetes.yml) is an example.
      worker_log_level:
        type: str
        default: info
        choices:
          - debug
          - info
          - warning
          - error
        description: Log level.
      worker_tables:
        type: list
        default: []
        elements: dict
        description: The tables, in the form of C(examples/pipeline/source/pipeline/sources.example.yml). Checked by the image itself before a release is used.
      worker_source_files:
        type: list
        default: []
        elements: dict
        options:
          path:
            type: str
            required: true
            description: C(sources/NAME); the container sees it as C(/sources/NAME).
          src:
            type: path
            required: true
            description: Path on the controller.
        description: Source files on the controller that are shipped with the release, at most 8 MiB each; larger inputs come by C(s3://) or C(https://).
      worker_scratch_mib:
        type: int
        default: 512
        description: MiB of memory-backed scratch space; part of O(worker_memory_mib).
      worker_max_source_mib:
        type: int
        description: Largest source file in MiB, counted after unpacking. By default a third of O(worker_scratch_mib). A run needs three times as much.
      worker_query_memory_mib:
        type: int
        default: 384
        description: Memory limit of DuckDB in MiB; part of O(worker_memory_mib).
      worker_stop_grace_seconds:
        type: int
        description: Seconds that a worker has to finish its job before it is killed; the job is then repeated by another. By default C(platform_job_timeout).
      worker_minio_endpoint:
        type: str
        default: ""
        description: An S3 endpoint with TLS as C(host:port), in place of the proxy.
      worker_minio_access_key:
        type: str
        default: "pipeline{{ __platform_login }}"
        description: Access key, if C(minio_pipeline_secret_key) is set.
      worker_bucket_bronze:
        type: str
        default: bronze
        description: Name of the bronze bucket.
      worker_bucket_silver:
        type: str
        default: silver
        description: Name of the silver bucket.
      worker_bucket_gold:
        type: str
        default: gold
        description: Name of the gold bucket.
      worker_sentinels:
        type: list
        default: []
        elements: str
        description: Sentinels as C(host:port), in place of the proxy. They need C(redis_pipeline_password).
      worker_redis_username:
        type: str
        default: pipeline
        description: Redis user, if C(redis_pipeline_password) is set.
