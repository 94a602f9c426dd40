---
minor_changes:
  - corrente - the verbs ``test-release`` and ``preview``, and the option ``deploy --skip-test``.
  - init - a workflow gives each pull request a preview, once the repository's variable ``PREVIEWS`` is set.
  - awx - job templates for ``test_release.yml`` and ``preview.yml``.
  - registry_images - the option ``in_use`` names tags that must not move.
