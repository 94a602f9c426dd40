---
# Daily at 02:00 UTC, and by hand. Set the repository's variable ENVIRONMENTS to ["staging", "prod"] if you have both.
name: Daily jobs
"on":
  schedule:
    - cron: "0 2 * * *"
  workflow_dispatch:
permissions: {}

jobs:
  daily:
    name: Daily jobs in ${{ matrix.environment }}
    strategy:
      fail-fast: false
      matrix:
        environment: ${{ fromJSON(vars.ENVIRONMENTS || '["prod"]') }}
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment: ${{ matrix.environment }}
    concurrency: daily-${{ matrix.environment }}
    permissions:
      contents: read
    env:
      BASTION: ${{ vars.BASTION }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Install the controller's packages
        run: tools/ci install
      - name: Run the data pipeline
        if: vars.PIPELINE == 'true'
        run: tools/ci pipeline "$ENVIRONMENT"
        env:
          ENVIRONMENT: ${{ matrix.environment }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Renew the certificates that are due
        if: "!cancelled()"
        run: tools/ci certificates "$ENVIRONMENT"
        env:
          ENVIRONMENT: ${{ matrix.environment }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      # The runner needs the scanners: see docs/guides/update-images.md#scan-images of the collection.
      - name: Scan the images that run
        if: "!cancelled() && vars.SCAN_IMAGES == 'true'"
        run: tools/ci run "$ENVIRONMENT"
        env:
          PLAYBOOK: scan_images
          ENVIRONMENT: ${{ matrix.environment }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Notify
        if: failure()
        run: tools/ci notify
        env:
          WEBHOOK_URL: ${{ secrets.WEBHOOK_URL }}
          TEXT: "Daily jobs failed in ${{ matrix.environment }}. ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}"
