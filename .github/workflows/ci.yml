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
    # Lint and unit tests on every supported ansible-core and Python; requirements.txt chooses the one by the other.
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
        uses: actions/upload-artifact@330a01c490aca151604b8cf639adc76d48f6c5d4 # v5.0.0
        with:
          name: logs
          path: tests/output
          if-no-files-found: ignore

  hosts:
    name: a project on ${{ matrix.distribution }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # Ubuntu hosts are not supported until this job has passed.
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
      - name: Deploy, back up and drill
        run: make test-install K=restricted
        env:
          LAB_IMAGES: registry
          LAB_DISTRIBUTION: ${{ matrix.distribution }}
