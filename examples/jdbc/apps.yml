---
# SPDX-License-Identifier: GPL-3.0-or-later
platform_apps:
  books:
    image: "{{ platform_images.books }}"
    hosts: app
    port: 8080
    health: /notes
    # The program knows nothing of the prefix.
    routes: [{path: /books, strip: true}]
    probe: [/books/notes]
    before_deploy: java -cp /app:/usr/share/java/postgresql.jar Notes migrate
    uses: [postgresql]
    env:
      JDBC_URL: ${postgresql.jdbc_url}&currentSchema=books
