---
minor_changes:
  - "``awx_environments`` takes ``kubernetes_url``, ``kubernetes_token`` and ``kubernetes_ca``, and the names of other
    ``credentials``. ``awx.yml`` keeps credentials that were attached by hand."
bugfixes:
  - "Playbooks accept blank answers and times from a survey of AWX. A text option such as ``1.10`` stays text, whether it
    comes from a survey, ``-e`` or a file of extra variables."
  - "``rebuild.yml`` checks ``restore_to``, and that a backup reaches it, before it sets data aside."
  - "Jobs of AWX log in as ``remote_user`` of ``ansible.cfg`` by default, and ignore the global timeout of AWX. The daily
    scan runs in each environment that sets ``image_scan_gate``. Run ``awx.yml`` again."
  - "In a job of AWX, ``inventory_dir`` is the inventory's directory in the project, and keys have the order of the
    project's files. A job after a run from the shell restarts nothing. What a job has deployed last may be rolled once."
