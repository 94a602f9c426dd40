---
minor_changes:
  - "The GitHub workflows take a kubeconfig from the secret ``KUBECONFIG_CONTENT``."
  - "The example application has workflows to deploy, to roll back and to run its pipeline daily."
bugfixes:
  - "The workflow Deploy promotes to production only in a manual run, or with the variable ``REVIEWERS`` after an
    approval. Without required reviewers, every push went to production. Existing projects keep their old workflows:
    ``docs/guides/github-actions.md`` says how to update them."
  - "An old run of Deploy no longer undoes a newer one or a rollback, and no deployment cancels a waiting rollback."
  - "The workflows use the runner's own Python, so they also work on a Debian runner."
  - "With ``edge_proxy_protocol``, the health port accepts checks with a PROXY header, as AWS and DigitalOcean send
    them. The next ``site.yml`` rolls these edges once."
