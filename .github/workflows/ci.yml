---
# SPDX-License-Identifier: GPL-3.0-or-later
name: CI
"on":
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  checks:
    # Lint, unit and integration tests on every supported ansible-core and Python; requirements.txt chooses the one by the other.
    name: core ${{ matrix.core }}, Python ${{ matrix.python }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - {core: "2.19", python: "3.11"}
          - {core: "2.21", python: "3.12"}
          - {core: "2.21", python: "3.13"}
          - {core: "2.22", python: "3.15"}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: ${{ matrix.python }}
      - name: Check
        run: tools/check-matrix "$PYTHON_VERSION"
        env:
          PYTHON_VERSION: ${{ matrix.python }}

  test:
    name: make test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.11"
      - name: Test
        run: make test
        env:
          # Official base images are pulled; the runner's own engine is used.
          LAB_IMAGES: registry
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: logs
          path: tests/output
          if-no-files-found: ignore

  hosts:
    name: a project on ${{ matrix.distribution }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # Ubuntu hosts count as untested until this job has passed.
    continue-on-error: ${{ matrix.distribution == 'ubuntu' }}
    strategy:
      fail-fast: false
      matrix:
        distribution: [debian, ubuntu]
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.11"
      - name: Deploy, release, back up and restore
        run: make test-journey
        env:
          LAB_IMAGES: registry
          LAB_DISTRIBUTION: ${{ matrix.distribution }}

  runner:
    # The host is the runner itself: Ubuntu with its own kernel, ssh.socket and docker-ce.
    name: the journey on the runner
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.11"
      - name: Prepare the runner as a server
        run: |
          test "$RUNNER_ENVIRONMENT" = github-hosted
          test -z "${ACT:-}"
          ssh-keygen -q -t ed25519 -N '' -f "$RUNNER_TEMP/id"
          sudo useradd --gid operator --shell /bin/bash --password '*' operator
          sudo install -d -m 0700 -o operator /home/operator /home/operator/.ssh
          sudo install -m 0600 -o operator "$RUNNER_TEMP/id.pub" /home/operator/.ssh/authorized_keys
          echo 'operator ALL=(ALL) NOPASSWD: ALL' | sudo tee /etc/sudoers.d/operator
          sudo systemctl start ssh.service
          # Validation refuses to replace the runner's own settings.
          sudo rm -f /etc/docker/daemon.json
          sudo systemctl restart docker.service
      - name: Set up the tests
        run: make setup-test
      - name: Run the journey
        run: |
          . .cache/env
          E2E_RUNNER_ADDRESS=$(hostname -I | cut -d ' ' -f 1) pytest tests/e2e/journey
        env:
          LAB_IMAGES: registry
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: runner-logs
          path: tests/output
          if-no-files-found: ignore

  macos:
    name: init and validation on macOS
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.15"
      - name: Install the command
        run: pipx install --python "$(command -v python)" .
      - name: Write a project and validate it
        # The runner has neither a server nor Docker, so the images get placeholders.
        run: |
          mkdir "$RUNNER_TEMP/project"
          cd "$RUNNER_TEMP/project"
          echo '{init_inspect_hosts: false, init_lock_images: false}' >../answers.yml
          digest=sha256:$(printf '%064d' 1)
          corrente init --answers ../answers.yml --hosts operator@192.0.2.10 --domain shop.test \
            --image "registry.test/web@$digest" --services postgresql,redis
          {
            echo platform_images:
            for name in haproxy keepalived nginx postgresql redis; do echo "  $name: registry.test/$name@$digest"; done
          } >inventories/prod/group_vars/all/images.yml
          corrente playbook validate -e validate_online=false
