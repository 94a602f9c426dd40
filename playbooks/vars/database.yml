---
# SPDX-License-Identifier: GPL-3.0-or-later
# What follows from the options of an import. The lookup needs the role platform.
__db_import_target: "{{ lookup('novacorrente.platform._app', db_import_app, part='database', service=db_import_service | default('')) }}"
__db_import_host: "{{ db_import_host | default(__db_import_target.hosts[0], true) }}"
