# SPDX-License-Identifier: GPL-3.0-or-later
# Redis as it is. A site that needs a module adds it here.
FROM redis:8.2
