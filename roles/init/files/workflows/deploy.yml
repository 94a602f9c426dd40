---
# Build and test, deploy to staging, wait for approval, and deploy the same digest to production.
# Give the GitHub environment `approval` required reviewers. Without them nothing waits.
name: Deploy
"on":
  push:
    branches: [main]
  workflow_dispatch:
permissions: {}
concurrency: deploy-${{ github.sha }}

jobs:
  build:
    name: Build and test
    runs-on: ubuntu-24.04 # has the hosts' architecture
    permissions:
      contents: read
      packages: write # pushes the image
    outputs:
      image: ${{ steps.build.outputs.image }}
      staging: ${{ steps.inventories.outputs.staging }}
      prod: ${{ steps.inventories.outputs.prod }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Find the inventories
        id: inventories
        run: |
          for name in staging prod; do
            [ ! -f "inventories/$name/hosts.yml" ] || echo "$name=true" >> "$GITHUB_OUTPUT"
          done
      - name: Build, test and push the image
        id: build
        if: hashFiles('Dockerfile') != ''
        run: |
          image=$(tools/ci build)
          echo "image=$image" >> "$GITHUB_OUTPUT"
        env:
          IMAGE_NAME: ghcr.io/${{ github.repository }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ github.token }}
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
    concurrency: platform-staging
    permissions:
      contents: read
      packages: write # moves the environment's tag
    env:
      BASTION: ${{ vars.BASTION }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.12"
      - name: Install the controller's packages
        run: tools/ci install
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
      - name: Roll back what a failure has left
        if: failure() && steps.deploy.outcome == 'failure'
        run: tools/ci undo staging
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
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
    steps:
      - name: Record the approval
        run: echo "Approved for production"

  prod:
    name: Promote to production
    needs: [build, approval]
    if: "!cancelled() && needs.approval.result == 'success'"
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment: prod
    concurrency: platform-prod
    permissions:
      contents: read
      packages: write # moves the environment's tag
    env:
      BASTION: ${{ vars.BASTION }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
        with:
          python-version: "3.12"
      - name: Install the controller's packages
        run: tools/ci install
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
      - name: Roll back what a failure has left
        if: failure() && steps.deploy.outcome == 'failure'
        run: tools/ci undo prod
        env:
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
      - name: Notify
        if: always()
        run: tools/ci notify
        env:
          WEBHOOK_URL: ${{ secrets.WEBHOOK_URL }}
          TEXT: "Deployment to prod: ${{ job.status }}. ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}"
