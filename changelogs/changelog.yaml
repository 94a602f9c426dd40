---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: 'The first slice of the platform: one command takes fresh Debian
        hosts to MinIO, Redis with Sentinel, the API, the workers, the scheduler
        and the Nginx edge behind a virtual IP, all over TLS with a private CA. A
        second run changes nothing.'
    fragments:
      - 0.1.0.yml
    modules:
      - description: Write all configuration files of a role in one execution.
        name: files
        namespace: ''
      - description: Issue the leaf certificates of a host that are due.
        name: leaf_certificates
        namespace: ''
      - description: Buckets, policies and users of a MinIO cluster.
        name: minio_settings
        namespace: ''
      - description: Tell what only the host knows, before anything is changed on
          it.
        name: preflight
        namespace: ''
      - description: Make sure that a registry holds images by digest.
        name: registry_images
        namespace: ''
      - description: Stage, activate or revert the release of a member.
        name: release
        namespace: ''
      - description: Check an inventory and report all findings at once.
        name: validate
        namespace: ''
    objects:
      role:
        - description: Run a member of the API.
          name: api
          namespace: null
        - description: Install and configure the Docker engine.
          name: docker
          namespace: null
        - description: Run a member of the edge.
          name: edge
          namespace: null
        - description: Prepare a Linux host for the platform.
          name: host
          namespace: null
        - description: Run a node of MinIO.
          name: minio
          namespace: null
        - description: Variables that all roles of the platform share.
          name: platform
          namespace: null
        - description: Run a member of Redis.
          name: redis
          namespace: null
        - description: Run the platform's image registry and fill it.
          name: registry
          namespace: null
        - description: Run a member of the pipeline's scheduler.
          name: scheduler
          namespace: null
        - description: Run the platform's private CA and issue its certificates.
          name: tls
          namespace: null
        - description: Run a member of the pipeline's workers.
          name: worker
          namespace: null
    plugins:
      callback:
        - description: Count module executions by role and host.
          name: executions
          namespace: null
      filter:
        - description: Addresses of inventory hosts.
          name: addresses
          namespace: null
        - description: A line of an htpasswd file, hashed with bcrypt.
          name: htpasswd_entry
          namespace: null
        - description: Whether an address lies in one of some networks.
          name: in_networks
          namespace: null
        - description: The private key of a PEM text, decrypted.
          name: pem_private_key
          namespace: null
      lookup:
        - description: Names of the secrets that the roles require.
          name: secret_names
          namespace: null
    release_date: '2026-11-22'
