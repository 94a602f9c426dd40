---
# Rolls back to the last known good release. Revert the commit too, or the next deployment brings the newer release again.
name: Roll back
run-name: Roll back ${{ inputs.environment }} # deployments find rollbacks by this title and the name of this file
"on":
  workflow_dispatch:
    inputs:
      environment: {description: Environment, type: choice, options: [prod, staging], required: true}
      tier: {description: A tier or an application. Blank for the whole platform., type: string}
permissions: {}

jobs:
  rollback:
    name: Roll back
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment: ${{ inputs.environment }}
    concurrency:
      group: platform-${{ inputs.environment }}
      queue: max # by default, a new job cancels the one that waits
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
      - name: Roll back
        run: tools/ci rollback "$ENVIRONMENT"
        env:
          ENVIRONMENT: ${{ inputs.environment }}
          TIER: ${{ inputs.tier }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Notify
        if: always()
        run: tools/ci notify
        env:
          WEBHOOK_URL: ${{ secrets.WEBHOOK_URL }}
          TEXT: "Rollback in ${{ inputs.environment }}: ${{ job.status }}. ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}"
