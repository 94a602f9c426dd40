# shellcheck shell=bash
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates the database and its user at the first start. Root logs in only through the socket.
set -euo pipefail
home=/var/lib/mysql

if [ ! -d $home/data ]; then
  # Under another name, so that a start that is killed leaves nothing half made.
  rm -rf $home/new
  mariadb-install-db --user=mysql --datadir=$home/new --skip-test-db >/dev/null
  mariadbd --bootstrap --user=mysql --datadir=$home/new --sql-mode=NO_BACKSLASH_ESCAPES <<SQL
FLUSH PRIVILEGES;
CREATE DATABASE \`${MARIADB_DATABASE//\`/\`\`}\`;
GRANT ALL ON \`${MARIADB_DATABASE//\`/\`\`}\`.* TO '${MARIADB_USER//\'/\'\'}'
  IDENTIFIED BY '${MARIADB_PASSWORD//\'/\'\'}';
SQL
  sync --file-system $home
  mv $home/new $home/data
fi
exec setpriv --reuid=mysql --regid=mysql --init-groups mariadbd
