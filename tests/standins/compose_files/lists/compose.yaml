---
version: "2.4"
services:
  Catalog.API:
    image: example/catalog:1.10
    env_file: catalog.env
    links:
      - postgres:database
    ports:
      - 22:22
      - 8080
    mem_limit: 384m
    environment:
      - DB_HOST=database
      - DB_NAME=catalog
      - DB_USER=postgres
      - DB_PASSWORD=hush-db
      - NEO4J_URI=bolt://graph:7687
      - NEO4J_USER=neo4j
      - NEO4J_PASSWORD=hush-graph
      - COUNTRY=NO
      - FROM_THE_SHELL
  indexer:
    extends: Catalog.API
    command: [index, --api-token, hush-word]
    environment:
      - COUNTRY=BR
  postgres:
    image: postgres:15-alpine
  graph:
    image: neo4j:5
  debug:
    image: busybox
    profiles: [debug]
