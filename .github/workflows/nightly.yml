---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each part of `make test-all` and `make test-rare`, on a runner of its own.
name: All tests
"on":
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: all-tests

jobs:
  list:
    name: List the parts
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Read tests/parts.yml
        id: list
        run: echo "parts=$(grep -oP '^[a-z0-9-]+(?=:)' tests/parts.yml | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  part:
    name: ${{ matrix.part }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade tests check out the last release
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.11"
      - name: Install micromamba
        run: |
          "$CONDA/bin/conda" create -y -p "$RUNNER_TEMP/mamba" --override-channels -c conda-forge micromamba=2.9.0
          sudo install "$RUNNER_TEMP/mamba/bin/micromamba" /usr/local/bin/
      - name: Test
        run: make test-all PARTS="$PART"
        env:
          PART: ${{ matrix.part }}
          LAB_IMAGES: registry
      - name: Show the result
        if: always()
        run: grep -v -e 'not run' -e '^| all ' tests/output/test-all.md >> "$GITHUB_STEP_SUMMARY"
      - name: Keep the logs
        if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: logs-${{ matrix.part }}
          path: tests/output
          if-no-files-found: ignore
