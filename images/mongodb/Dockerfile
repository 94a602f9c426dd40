# SPDX-License-Identifier: GPL-3.0-or-later
# MongoDB as it is. A site that needs another series names it here.
FROM mongo:8.0
