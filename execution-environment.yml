---
# SPDX-License-Identifier: GPL-3.0-or-later
# Builds an image for ansible-navigator and AWX: ansible-builder build --tag novacorrente-platform-ee
version: 3
images:
  base_image:
    # Replace the tag by the digest that your mirror serves.
    name: quay.io/centos/centos:stream10
dependencies:
  python_interpreter:
    package_system: python3
    python_path: /usr/bin/python3
  ansible_core:
    package_pip: ansible-core==2.21.5
  ansible_runner:
    package_pip: ansible-runner==2.4.3
  galaxy:
    collections:
      - name: ansible.posix
        version: ">=2.0.0,<3.0.0"
      - name: community.crypto
        version: ">=3.0.0,<4.0.0"
      - name: community.docker
        version: ">=4.0.0,<6.0.0"
      - name: community.general
        version: ">=11.0.0,<14.0.0"
      - name: kubernetes.core
        version: ">=6.0.0,<7.0.0"
  python: meta/ee-requirements.txt
  system: meta/ee-bindep.txt
options:
  package_manager_path: /usr/bin/dnf
additional_build_steps:
  append_final:
    # The escrow of the backups is encrypted with it. CentOS Stream has no package; the sums are those of the release.
    - |
      RUN set -e; case "$(uname -m)" in \
          x86_64) arch=amd64 sum=cbe24006683f8eb669266162894b9a522a1af52f2665fbc63a4bb032ed26ac10 ;; \
          aarch64) arch=arm64 sum=6b8dc4333c53a5a57c9e5834e3a48f92605d7154014cd07269ff3327db5d37f4 ;; \
        esac; \
        curl --fail --silent --show-error --location --output /tmp/age.tar.gz \
          "https://github.com/FiloSottile/age/releases/download/v1.3.2/age-v1.3.2-linux-$arch.tar.gz"; \
        echo "$sum  /tmp/age.tar.gz" | sha256sum --check --strict; \
        tar --extract --gzip --file=/tmp/age.tar.gz --directory=/usr/local/bin --strip-components=1 --no-same-owner age/age age/age-keygen; \
        rm /tmp/age.tar.gz
    # A kubeconfig may call the login helper of a cloud (docs/awx.md). Add yours here. For EKS:
    # - RUN $PYCMD -m pip install --no-cache-dir awscli
