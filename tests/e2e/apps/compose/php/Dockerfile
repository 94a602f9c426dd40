FROM debian:trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends php8.4-fpm \
    && printf 'listen = 9000\nclear_env = no\n' >> /etc/php/8.4/fpm/pool.d/www.conf
RUN apt-get install -y --no-install-recommends php8.4-xml
WORKDIR /srv/agenda
CMD ["php-fpm8.4", "--nodaemonize"]
