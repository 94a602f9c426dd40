# SPDX-License-Identifier: GPL-3.0-or-later
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends apache2 libapache2-mod-php php-pgsql && rm -rf /var/lib/apt/lists/* \
    && ln -sf /dev/stderr /var/log/apache2/error.log && ln -sf /dev/stdout /var/log/apache2/access.log \
    && a2disconf other-vhosts-access-log && rm /var/www/html/index.html
COPY index.php /var/www/html/
# COPY keeps the modes of the files, which a strict umask makes private.
RUN chmod -R a+rX /var/www/html
ARG VERSION=1
ENV VERSION=$VERSION
CMD ["apachectl", "-D", "FOREGROUND"]
