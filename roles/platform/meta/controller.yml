---
# SPDX-License-Identifier: GPL-3.0-or-later
# What this role needs on the controller. Validation reports what is missing.
python: [aiohttp>=3.10, cryptography>=42]
collections: [community.crypto, community.general]
