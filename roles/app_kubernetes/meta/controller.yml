---
# SPDX-License-Identifier: GPL-3.0-or-later
# What this role needs on the controller. Validation reports what is missing.
python: [kubernetes>=24.2]
collections: [kubernetes.core]
