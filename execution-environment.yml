---
# SPDX-License-Identifier: GPL-3.0-or-later
# Builds an image for AWX and ansible-navigator: ansible-builder build --tag novacorrente-platform-ee
version: 3
images:
  base_image:
    name: docker.io/library/python:3.13-slim-trixie
dependencies:
  python_interpreter:
    python_path: /opt/ansible/bin/python3
  # requirements.txt has the versions of all Python packages but ansible-runner, so a job runs what a laptop does.
  ansible_core:
    package_pip: ansible-core
  ansible_runner:
    package_pip: ansible-runner==2.4.3
  python: meta/ee-requirements.txt
  system: meta/ee-bindep.txt
options:
  package_manager_path: /usr/bin/apt-get
  skip_pip_install: true
additional_build_files:
  - {src: requirements.txt, dest: pins}
additional_build_steps:
  prepend_base:
    - COPY _build/pins/requirements.txt /etc/platform-constraints.txt
    - ENV PIP_CONSTRAINT=/etc/platform-constraints.txt PATH=/opt/ansible/bin:$PATH
    - RUN python3 -m venv /opt/ansible && apt-get update
  append_base:
    # This package has the collections. A job uses few of its files, so they are not compiled.
    - RUN $PYCMD -m pip install --no-cache-dir --no-compile ansible
  append_final:
    - RUN rm -rf /var/lib/apt/lists/*
    # AWX shows a job's artifacts by itself. In the output they would be one long line.
    - ENV ANSIBLE_SHOW_CUSTOM_STATS=false
    # A kubeconfig may call the login helper of a cloud. Add yours here. For EKS:
    # - RUN $PYCMD -m pip install --no-cache-dir awscli
