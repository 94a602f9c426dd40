# SPDX-License-Identifier: GPL-3.0-or-later
# Debian's MariaDB. It takes the same three variables as the official image, which the entry can name instead.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends mariadb-server \
    && rm -rf /var/lib/apt/lists/* /var/lib/mysql && install -d -o mysql -g mysql /var/lib/mysql /run/mysqld \
    && printf '%s\n' '[mariadbd]' bind-address=0.0.0.0 skip-name-resolve datadir=/var/lib/mysql/data \
        > /etc/mysql/mariadb.conf.d/90-container.cnf
COPY start.sh /
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod a+r /start.sh
VOLUME /var/lib/mysql
EXPOSE 3306
CMD ["bash", "/start.sh"]
