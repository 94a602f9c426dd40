<?php
// SPDX-License-Identifier: GPL-3.0-or-later
foreach (['HOST', 'NAME', 'USER', 'PASSWORD'] as $name) {
    define("DB_$name", getenv("WORDPRESS_DB_$name"));
}
$table_prefix = 'wp_';
$_SERVER['HTTPS'] = ($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https' ? 'on' : 'off';
// Tests contact no other site.
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
header('X-Release: ' . getenv('RELEASE'));
require_once ABSPATH . 'wp-settings.php';
