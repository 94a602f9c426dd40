---
argument_specs:
  main:
    short_description: Back up the platform and keep the backups
    description:
      - Every host of the group C(backup) keeps a repository of restic behind an append-only server, the distribution's C(restic-rest-server). The first
        one also fetches the backups by timers, and runs the restore drill.
      - Further hosts are standbys. One takes over while no earlier host answers.
      - Supports check mode and diff mode, also on a bare host.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      backup_directory:
        type: path
        default: "{{ platform_root }}/backup"
        description:
          - Directory for the repository, and for the sets that backups are made of.
          - It takes at least twice the size of the platform's data, and what a drill restores as well.
      backup_programs_image:
        type: str
        default: "{{ platform_images.restic | default('') }}"
        description: An image built from C(images/restic), from which the hosts get restic, its server and rclone. Empty for the distribution's packages.
      backup_extra_repositories:
        type: list
        elements: str
        default: []
        description:
          - Further repositories that get each snapshot, in restic's words, such as C(rest:https://backup.example.org:8440/backup) at another site.
          - A server there knows the user C(backup) with O(backup_server_password), and shows a certificate of the private CA.
          - Any endpoint of S3 is one too, as C(s3:https://s3.example.org/bucket/path), with O(backup_s3_access_key) and O(backup_s3_secret_key). Its
            certificate is of the private CA or of one that the host trusts. See C(docs/guides/off-site-backups.md).
      backup_s3_access_key:
        type: str
        default: ""
        description: Access key for repositories in S3.
      backup_s3_secret_key:
        type: str
        default: ""
        no_log: true
        description: Secret key for repositories in S3.
      backup_s3_region:
        type: str
        default: ""
        description: Region of the repositories in S3. Needed only if the endpoint does not report it.
      backup_s3_prune:
        type: bool
        default: false
        description:
          - Whether the acting backup host applies O(backup_keep) to the repositories in S3. Otherwise they only grow.
          - Its key must then be allowed to delete objects. C(init) sets this to true.
      backup_buckets:
        type: list
        elements: str
        description:
          - Buckets of MinIO that are backed up. By default those in C(minio_buckets) but C(probe) and C(ledger).
          - The buckets that applications name in C(uses) are always backed up.
          - So is every bucket that C(minio_buckets) does not have, such as one that you have created by hand.
      backup_max_pause:
        type: float
        default: 2
        description:
          - Most seconds for which a backup or a recovery point may pause the applications that write to several stores,
            so that the stores agree. Their requests wait meanwhile. Above 4, health checks may fail.
          - With 0, or if the stores need longer, the backups are made all the same, and are marked as not exact.
      backup_neo4j_max_pause:
        type: float
        default: 5
        description:
          - Most seconds for which a backup may pause Neo4j Community that applications write to directly. Queries wait meanwhile.
          - A backup that would need longer fails, and Neo4j runs on.
      backup_schedules:
        type: dict
        default: {}
        description:
          - How often each system is backed up, in systemd's words (C(man 7 systemd.time), calendar events).
          - Those that you do not name are also backed up together, every 15 minutes.
        options:
          mongodb:
            type: str
            default: "*:0/5"
            description: MongoDB. Between two backups its oplog must not roll over.
          redis:
            type: str
            default: "*:0/5"
            description: The job queue of Redis.
          postgresql:
            type: str
            default: "*:0/5"
            description: PostgreSQL. Its log is collected all the time, and goes to the repositories this often.
          minio:
            type: str
            default: "*:0/15"
            description: The buckets of MinIO.
          neo4j:
            type: str
            default: "*:0/15"
            description: The graph. Neo4j Community behind the outbox has no backup, as its graph is rebuilt from MongoDB.
          volumes:
            type: str
            default: "*:0/15"
            description: The volumes of applications.
      backup_prune_schedule:
        type: str
        default: "*-*-* 03:30"
        description: When each host removes old snapshots from its repository, in systemd's words.
      backup_drill_schedule:
        type: str
        default: "*-*-01 05:00"
        description: When the restore drill runs, as a systemd calendar event.
      backup_keep:
        type: dict
        default: {}
        description: Which snapshots are kept, by their age.
        options:
          all_hours:
            type: int
            default: 48
            description: Hours for which every snapshot is kept.
          hourly_days:
            type: int
            default: 7
            description: Days for which one an hour is kept.
          daily_days:
            type: int
            default: 30
            description: Days for which one a day is kept.
          weekly_days:
            type: int
            default: 90
            description: Days for which one a week is kept.
          monthly_days:
            type: int
            description: Days for which one a month is kept. By default 365, or 0 if you set C(weekly_days).
          yearly_days:
            type: int
            description:
              - Days for which one a year is kept.
              - By default 1095, or 0 if you set C(weekly_days) or C(monthly_days).
      backup_memory_max:
        type: str
        default: 1G
        description: Memory that one backup may take, with a suffix K, M or G. The repository's server has 256 MiB. The default is less on a small host.
      backup_max_age:
        type: int
        default: 86400
        description: Seconds that the newest verified backup of MongoDB may be old before an irreversible change, such as playbooks/mongodb_finalize.yml.
      backup_example_image:
        type: str
        default: "{{ platform_images.api if __platform_example_api else '' }}"
        description: >-
          Image of the example's API, which a drill starts and queries on the restored data. By default that of the
          preset C(api). The image that the application C(api) runs comes first, if its hosts answer.
      backup_paused:
        type: bool
        default: false
        description: >-
          Stops all timers, also the one that removes old snapshots. For a platform that is empty until its data have been restored, or while somebody may
          have changed them.
      backup_escrow_recipient:
        type: str
        default: ""
        description: >-
          Public key of C(age) (C(age1...)). The secrets, the CA, the inventory, and after each rollout the hosts' journals and releases with their images'
          digests, are encrypted to it and stored beside the repositories, so that the platform can be rebuilt after the loss of the controller, too. Once a
          day they go to all repositories. Keep the private key where none of the hosts is. Needs the program C(age) on the controller. Empty for none.
      backup_encryption_password:
        type: str
        required: true
        no_log: true
        description: Encrypts the repositories. Whoever loses it loses the backups, and with another one the repositories that there are cannot be opened.
      backup_server_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(backup) at the repositories' servers, at most 72 bytes.
      backup_mongodb_password:
        type: str
        no_log: true
        description: Password of the user C(backup) of MongoDB. Required if there is a group C(mongodb).
      backup_minio_secret_key:
        type: str
        no_log: true
        description: Secret key of the user C(backup) of MinIO, at most 40 characters. Required if there is a group C(minio).
      backup_postgresql_password:
        type: str
        no_log: true
        description: Password of the user C(backup) of PostgreSQL. Required if there is a group C(postgresql).
      backup_redis_password:
        type: str
        no_log: true
        description: Password of the user C(backup) of Redis. Required if there is a group C(redis).
