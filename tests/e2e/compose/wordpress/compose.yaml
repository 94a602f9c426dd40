---
# SPDX-License-Identifier: GPL-3.0-or-later
# The test writes a Dockerfile for each service, which only names the lab's image.
services:
  web:
    build: ./web
    ports: ["80:80"]
    volumes: ["site:/var/www/html:ro", "./site.conf:/etc/nginx/conf.d/default.conf:ro"]
    depends_on: [app]
  app:
    build: ./app
    volumes: ["site:/var/www/html"]
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD: ${DB_PASSWORD}
    depends_on: [db]
  db:
    build: ./db
    volumes: ["rows:/var/lib/mysql"]
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD: ${DB_PASSWORD}
volumes:
  site:
  rows:
