---
# A push builds, tests and deploys to staging. A manual run for prod deploys the same digest to production.
# If the environment `approval` has required reviewers, set the repository's variable REVIEWERS to true:
# a push then goes on to production after their approval.
# tools/ci_decide.py finds other runs by the names of this file, of the two jobs that deploy, and of their step Deploy.
name: Deploy
"on":
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      environment: {description: Environment, type: choice, options: [staging, prod], default: staging}
permissions: {}
concurrency: deploy-${{ github.sha }}

jobs:
  build:
    name: Build and test
    runs-on: ubuntu-24.04 # has the hosts' architecture
    permissions:
      actions: read # reads the other runs
      contents: read
      packages: write # pushes the image
    outputs:
      image: ${{ steps.build.outputs.image }}
      staging: ${{ steps.plan.outputs.staging }}
      prod: ${{ steps.plan.outputs.prod }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          lfs: true
          submodules: recursive
      - name: Choose the environments
        id: plan
        run: python3 tools/ci_decide.py plan
        env:
          TARGET: ${{ inputs.environment }}
          REVIEWERS: ${{ vars.REVIEWERS }}
      - name: Build, test and push the image, or take that of staging
        id: build
        if: hashFiles('Dockerfile') != ''
        run: |
          if [ "$PROMOTE" = true ]; then
            image=$(tools/ci current staging)
          else
            image=$(tools/ci build)
          fi
          echo "image=$image" >> "$GITHUB_OUTPUT"
        env:
          PROMOTE: ${{ steps.plan.outputs.promote }}
          IMAGE_NAME: ghcr.io/${{ github.repository }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ github.token }}
      # After the digest is read, so that it cannot be that of a deployment in between.
      - name: Check that staging runs this commit
        if: steps.plan.outputs.promote == 'true'
        run: python3 tools/ci_decide.py staged
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Notify
        if: failure()
        run: tools/ci notify
        env:
          WEBHOOK_URL: ${{ secrets.WEBHOOK_URL }}
          TEXT: "Build: ${{ job.status }}. ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}"

  staging:
    name: Deploy to staging
    needs: build
    if: needs.build.outputs.staging == 'true'
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment: staging
    concurrency:
      group: platform-staging
      queue: max # by default, a new job cancels the one that waits
    permissions:
      actions: read # reads the other runs
      contents: read
      packages: write # moves the environment's tag
    env:
      BASTION: ${{ vars.BASTION }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Install the controller's packages
        run: tools/ci install
      - name: Refuse to undo a newer deployment or a rollback
        run: python3 tools/ci_decide.py newest staging
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Deploy
        id: deploy
        run: tools/ci deploy staging
        env:
          IMAGE: ${{ needs.build.outputs.image }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ github.token }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Roll back what a failure has left
        if: failure() && steps.deploy.outcome == 'failure'
        run: tools/ci undo staging
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Notify
        if: always()
        run: tools/ci notify
        env:
          WEBHOOK_URL: ${{ secrets.WEBHOOK_URL }}
          TEXT: "Deployment to staging: ${{ job.status }}. ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}"

  approval:
    name: Wait for approval
    needs: [build, staging]
    if: >-
      !cancelled() && needs.build.result == 'success' && needs.build.outputs.prod == 'true'
      && (needs.staging.result == 'success' || needs.build.outputs.staging != 'true')
    runs-on: ubuntu-24.04
    environment: approval
    permissions:
      actions: read # reads the approvals
      contents: read
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Check the approval
        run: python3 tools/ci_decide.py approved
        env:
          GITHUB_TOKEN: ${{ github.token }}
          REVIEWERS: ${{ vars.REVIEWERS }}

  prod:
    name: Promote to production
    needs: [build, approval]
    if: "!cancelled() && needs.approval.result == 'success'"
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment: prod
    concurrency:
      group: platform-prod
      queue: max # by default, a new job cancels the one that waits
    permissions:
      actions: read # reads the other runs
      contents: read
      packages: write # moves the environment's tag
    env:
      BASTION: ${{ vars.BASTION }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Install the controller's packages
        run: tools/ci install
      - name: Refuse to undo a newer deployment or a rollback
        run: python3 tools/ci_decide.py newest prod
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - name: Deploy
        id: deploy
        run: tools/ci deploy prod
        env:
          IMAGE: ${{ needs.build.outputs.image }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ github.token }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Roll back what a failure has left
        if: failure() && steps.deploy.outcome == 'failure'
        run: tools/ci undo prod
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}
      - name: Notify
        if: always()
        run: tools/ci notify
        env:
          WEBHOOK_URL: ${{ secrets.WEBHOOK_URL }}
          TEXT: "Deployment to prod: ${{ job.status }}. ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}"
