---
argument_specs:
  main:
    short_description: Create the platform's objects in AWX
    version_added: 0.3.0
    description:
      - Creates an execution environment, a project, inventories, credentials, job templates with surveys, schedules, notifications and a workflow.
      - Runs on the controller, needs the collection awx.awx, and deletes nothing.
    author:
      - Nova Corrente platform team (@novacorrente)
    options:
      awx_url:
        description: Address of AWX, such as C(https://awx.example.org).
        type: str
        default: "{{ lookup('ansible.builtin.env', 'CONTROLLER_HOST') }}"
      awx_token:
        description: Token with the scope C(write) of an administrator of the organization. The default is the environment variable C(CONTROLLER_OAUTH_TOKEN).
        type: str
        default: "{{ lookup('ansible.builtin.env', 'CONTROLLER_OAUTH_TOKEN') }}"
        no_log: true
      awx_validate_certs:
        description: Whether the certificate of AWX is verified.
        type: bool
        default: true
      awx_organization:
        description: Organization that owns the objects. It must exist.
        type: str
        default: Default
      awx_name:
        description: The beginning of the name of every object. It must be unique in AWX, across organizations.
        type: str
        default: Platform
      awx_update_secrets:
        description: Whether stored passwords, keys and tokens are overwritten. AWX does not show them, so a changed secret needs one run with V(true).
        type: bool
        default: false
      awx_image:
        description: Image of the execution environment, with its registry.
        type: str
        required: true
      awx_image_pull:
        description: When AWX pulls the image.
        type: str
        choices: [always, missing, never]
        default: missing
      awx_registry_username:
        description: User at the registry of O(awx_image). Empty for a registry without a login.
        type: str
        default: ""
      awx_registry_password:
        description: Password of O(awx_registry_username).
        type: str
        default: ""
        no_log: true
      awx_project_url:
        description: Git URL of the repository with the playbooks and inventories, without a password.
        type: str
        required: true
      awx_project_branch:
        description: Branch, tag or commit.
        type: str
        default: main
      awx_project_username:
        description: User at the Git server.
        type: str
        default: ""
      awx_project_password:
        description: Password or token of O(awx_project_username).
        type: str
        default: ""
        no_log: true
      awx_project_ssh_key:
        description: Text of a private key for the Git server, without a passphrase.
        type: str
        default: ""
        no_log: true
      awx_playbook_directory:
        description: Directory of the playbooks in the repository.
        type: str
        default: playbooks
      awx_ask_variables:
        description: Whether a person who launches a job may give any extra variable, beyond those of the survey.
        type: bool
        default: false
      awx_environments:
        description: The platforms. Each gets its own inventory, credentials, job templates and schedules.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: Name, such as C(prod).
            type: str
            required: true
          inventory:
            description: Hosts file in the repository. The default is C(inventories/<name>/hosts.yml).
            type: str
          ssh_user:
            description: User on the hosts, by default C(remote_user) of C(ansible.cfg). C(ansible_user) in the inventory overrides it.
            type: str
          ssh_key:
            description: Text of the private key for the hosts.
            type: str
            required: true
            no_log: true
          ssh_passphrase:
            description: Passphrase of that key, if it has one.
            type: str
            no_log: true
          become_password:
            description: Password for sudo, if it asks for one.
            type: str
            no_log: true
          vault_password:
            description: Password of the inventory's vault. Leave it out for an inventory without one.
            type: str
            no_log: true
          kubernetes_url:
            description: Address of the API server, if the environment has one Kubernetes cluster.
            type: str
          kubernetes_token:
            description: Token of a service account in that cluster.
            type: str
            no_log: true
          kubernetes_ca:
            description: Text of the CA certificate of that API server. AWX would not verify the server without it.
            type: str
          credentials:
            description: Names of other credentials in AWX that all jobs get, such as a kubeconfig or a cloud login.
            type: list
            elements: str
          templates:
            description: The job templates to create, if not all. Those that a schedule or the workflow needs are added.
            type: list
            elements: str
      awx_time_zone:
        description: Time zone of the schedules.
        type: str
        default: UTC
      awx_schedules:
        description: Jobs that AWX starts by itself, at most one for each template and environment.
        type: list
        elements: dict
        default:
          - {template: certificates, every: day, at: "04:15"}
          - {template: drift, every: day, at: "06:00"}
          - {template: restore_drill, every: sunday, at: "07:00"}
          - {template: update, every: day, at: "03:00", enabled: false}
          - {template: scan_images, every: day, at: "05:00", only_with_gate: "{{ not image_scan_gate | default(false) | bool }}"}
        options:
          template:
            description: A job template without required questions.
            type: str
            required: true
          every:
            description: How often. V(month) is the first day of each month.
            type: str
            choices: [day, monday, tuesday, wednesday, thursday, friday, saturday, sunday, month]
            default: day
          at:
            description: Time of day, in quotes, such as C("04:15").
            type: str
            required: true
          environments:
            description: Names from O(awx_environments), if not all.
            type: list
            elements: str
          enabled:
            description: Whether the schedule is active.
            type: bool
            default: true
          only_with_gate:
            description: For C(scan_images). Whether the job does nothing unless its inventory sets C(image_scan_gate).
            type: bool
            default: false
      awx_manage_people:
        description: Whether the organization's users C(person_*) are created and deleted. True by default if C(platform_people) is set.
        type: bool
      awx_people:
        description: The people. By default C(platform_people).
        type: list
        elements: dict
        options:
          name: {description: The user is C(person_<name>)., type: str, required: true}
          role: {description: Decides which jobs the person may launch., type: str, required: true, choices: [viewer, deployer, admin]}
          keys: {description: Not used here., type: list, elements: str, no_log: false}
          state: {description: V(absent) deletes the user., type: str, choices: [absent]}
      awx_people_passwords:
        description: Passwords by the name of a person. A person without one gets no user. By default C(platform_people_passwords).
        type: dict
        no_log: true
      awx_notifications:
        description: Who is notified of jobs and of the workflow.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the notification.
            type: str
            required: true
          type:
            description: How it is sent.
            type: str
            choices: [email, slack, webhook]
            required: true
          events:
            description: When it is sent.
            type: list
            elements: str
            choices: [started, success, error, approvals]
            default: [error, approvals]
          to:
            description: Addresses for V(email), channels for V(slack).
            type: list
            elements: str
          sender:
            description: Sender's address, for V(email).
            type: str
          host:
            description: SMTP server, for V(email).
            type: str
          port:
            description: Port of the SMTP server.
            type: int
            default: 587
          security:
            description: Encryption of the connection to the SMTP server.
            type: str
            choices: [starttls, tls, none]
            default: starttls
          url:
            description: Address for V(webhook). AWX shows it to everybody who may read the notification.
            type: str
            no_log: true
          username:
            description: Login, for V(email) and V(webhook).
            type: str
          password:
            description: Password of that login, or the bot's token for V(slack).
            type: str
            no_log: true
      awx_workflow:
        description: The environment that is deployed first, and the one that follows after approval. Empty for no workflow.
        type: list
        elements: str
        default: [staging, prod]
      awx_approval_timeout:
        description: Seconds after which an approval that nobody gave ends the workflow. V(0) waits without a limit.
        type: int
        default: 86400
