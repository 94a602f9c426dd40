---
# Gives each pull request from this repository a preview, and removes it when the pull request closes.
# To turn it on, set the repository's variable PREVIEWS to the environment whose data is copied, such as prod.
name: Preview
# With this event the workflow, the tools and the inventory are those of the default branch.
# Only `docker build` reads the pull request, in a job without the platform's secrets.
"on": # zizmor: ignore[dangerous-triggers]
  pull_request_target:
    types: [opened, reopened, synchronize, closed]
permissions: {}
concurrency: preview-${{ github.event.number }}

jobs:
  build:
    name: Build
    if: >-
      vars.PREVIEWS != '' && github.event.pull_request.head.repo.full_name == github.repository
      && github.event.pull_request.user.type != 'Bot'
    runs-on: ubuntu-24.04 # has the hosts' architecture
    permissions:
      contents: read
      packages: write # pushes the image
      pull-requests: read # reads whether it is still open
    outputs:
      action: ${{ steps.plan.outputs.action }}
      commit: ${{ steps.plan.outputs.commit }}
      image: ${{ steps.build.outputs.image }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Read the state of the pull request
        id: plan
        run: python3 tools/ci_decide.py preview
        env:
          GITHUB_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
          PREVIEWS: ${{ vars.PREVIEWS }}
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        if: steps.plan.outputs.action == 'up'
        with:
          ref: ${{ steps.plan.outputs.commit }}
          path: .pull-request
          lfs: true
          submodules: recursive
          persist-credentials: false
      - name: Build and push the image
        id: build
        if: steps.plan.outputs.action == 'up'
        run: |
          image=$(tools/ci preview-build .pull-request)
          echo "image=$image" >> "$GITHUB_OUTPUT"
        env:
          PREVIEW: pr-${{ github.event.number }}
          IMAGE_NAME: ghcr.io/${{ github.repository }}/preview
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_TOKEN: ${{ github.token }}

  preview:
    name: Start or remove the preview
    needs: build
    runs-on: ${{ vars.PLATFORM_RUNNER || 'ubuntu-24.04' }}
    environment:
      name: ${{ vars.PREVIEWS }}
      deployment: false # GitHub would show the pull request as deployed there
    permissions:
      contents: read
    env:
      BASTION: ${{ vars.BASTION }}
    outputs:
      url: ${{ steps.preview.outputs.url }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - name: Install the controller's packages
        run: tools/ci install
      - name: Start or remove the preview
        id: preview
        run: |
          url=$(tools/ci "preview-$ACTION" "$ENVIRONMENT")
          echo "url=$url" >> "$GITHUB_OUTPUT"
        env:
          ACTION: ${{ needs.build.outputs.action }}
          ENVIRONMENT: ${{ vars.PREVIEWS }}
          PREVIEW: pr-${{ github.event.number }}
          APP: ${{ vars.PREVIEW_APP }}
          IMAGE: ${{ needs.build.outputs.image }}
          SSH_KEY: ${{ secrets.SSH_KEY }}
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
          SOPS_AGE_KEY: ${{ secrets.SOPS_AGE_KEY }}
          KUBECONFIG_CONTENT: ${{ secrets.KUBECONFIG_CONTENT }}

  link:
    name: Show the URL
    needs: [build, preview]
    if: needs.build.outputs.action == 'up'
    runs-on: ubuntu-24.04
    permissions:
      statuses: write # adds the link to the pull request's checks
    steps:
      - name: Link the commit to its preview
        run: >-
          gh api "repos/$GITHUB_REPOSITORY/statuses/$COMMIT" --silent
          -f state=success -f context=Preview -f "description=$URL" -f "target_url=$URL"
        env:
          GH_TOKEN: ${{ github.token }}
          COMMIT: ${{ needs.build.outputs.commit }}
          URL: ${{ needs.preview.outputs.url }}
