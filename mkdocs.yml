---
# SPDX-License-Identifier: GPL-3.0-or-later
# The manual as a searchable site. CONTRIBUTING.md has the commands.
site_name: Nova Corrente platform
repo_url: https://github.com/novacorrente/platform
edit_uri: ""
site_dir: .cache/site
strict: true
theme:
  name: material
  font: false
  features: [content.code.copy, search.highlight]
hooks: [tools/docs_site.py]
markdown_extensions:
  - pymdownx.superfences
  - pymdownx.tasklist
  - toc: {permalink: true}
validation:
  anchors: warn
  unrecognized_links: warn
