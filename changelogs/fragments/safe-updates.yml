---
bugfixes:
  - >-
    update.yml - applications that share a tag and run different digests each keep their own during the update of
    another image. An update is refused if it would restart or change anything that it does not name.
  - >-
    update.yml - once the rollout of a version has begun, no older version is tried, since the data may be migrated.
    An image that an earlier rollout had, and that no longer runs, is skipped.
  - >-
    update.yml - only the updated entry's reference is rewritten. An application or an image of the platform with an
    equal reference stays as it is.
  - >-
    rollout - a recovery point, ``before_deploy`` and ``after_deploy`` start only after the lock host has confirmed the
    lock. A recovery point whose connection drops is asked for again.
  - rollout - a release with ``after_deploy`` gets a recovery point even if its image is the same.
  - corrente - a deployment that has lost the lock says so, instead of "no reason is known".
  - >-
    plan.yml - a member that could not be prepared is no longer reported as a host that did not answer. After the name
    of an application has been changed by hand, the refusal names ``corrente rename``.
