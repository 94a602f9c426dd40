---
# SPDX-License-Identifier: GPL-3.0-or-later
platform_apps:
  blog:
    image: "{{ platform_images.blog }}"
    hosts: app
    port: 80
    routes:
      - {host: "php.{{ platform_domain }}"}
      - {host: "www.php.{{ platform_domain }}", redirect: "php.{{ platform_domain }}"}
    # Apache starts as root, and becomes www-data.
    user: root
    writable: [/run/apache2, /run/lock]
    before_deploy: php /var/www/html/index.php
    uses: [postgresql]
    files:
      /etc/apache2/conf-enabled/notes.conf: FallbackResource /index.php
      /etc/notes/config.php: |
        <?php
        return [
            'dsn' => 'pgsql:host=${postgresql.host};dbname=${postgresql.database}',
            'user' => '${postgresql.username}',
            'password' => '${postgresql.password}',
        ];
