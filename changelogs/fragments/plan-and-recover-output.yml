---
bugfixes:
  - corrente plan, plan.yml - a wrong entry of ``platform_apps`` is reported by validation, with its file and line.
  - corrente recover - it prints each warning once, and no error of restic for the new server's empty repository.
