# SPDX-License-Identifier: GPL-3.0-or-later
# A stand-in for wordpress:fpm, with Debian's WordPress and PHP-FPM. As in github.com/docker-library/wordpress, it
# starts as root, copies WordPress into an empty /var/www/html, and reads WORDPRESS_DB_* for each request.
FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends php-fpm php-xml micro-httpd wordpress \
        wordpress-theme-twentytwentyfive amqp-tools && rm -rf /var/lib/apt/lists/* /var/www/html
RUN cp -RL /usr/share/wordpress /usr/src/ && chown -R www-data: /usr/src/wordpress \
    && install -d -o www-data -g www-data -m 1777 /var/www/html && mkdir -p /run/php \
    && printf '%s\n' '[global]' 'error_log = /proc/self/fd/2' '[www]' 'listen = 9000' 'clear_env = no' \
        'catch_workers_output = yes' > /etc/php/8.4/fpm/pool.d/zz.conf
COPY wp-config.php /usr/src/wordpress/
WORKDIR /var/www/html
VOLUME /var/www/html
STOPSIGNAL SIGQUIT
EXPOSE 9000
CMD ["sh", "-c", "[ -e index.php ] || cp -a /usr/src/wordpress/. . && exec php-fpm8.4 --nodaemonize"]
