---
# SPDX-License-Identifier: GPL-3.0-or-later
# Tests and deploys newer images, and commits them. It runs daily if the repository's variable UPDATES is true.
name: Update images

"on":
  schedule:
    - cron: "0 3 * * *"
  workflow_dispatch:

permissions: {}

concurrency: update

jobs:
  update:
    name: Update ${{ matrix.environment }}
    if: vars.UPDATES == 'true' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      max-parallel: 1
      matrix:
        environment: ${{ fromJSON(vars.ENVIRONMENTS || '["prod"]') }}
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment: ${{ matrix.environment }}
    concurrency:
      group: platform-${{ matrix.environment }}
      queue: max # by default, a new job cancels the one that waits
    permissions:
      contents: write # pushes the commit with the new image
    env:
      BASTION: ${{ vars.BASTION }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          ref: ${{ github.ref }} # with the commits of the job before
          persist-credentials: true
      - name: Install the controller's packages
        run: tools/ci install
      - name: Update the images
        run: tools/ci update "$ENVIRONMENT"
        env:
          ENVIRONMENT: ${{ matrix.environment }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
