---
name: notes
services:
  proxy:
    image: traefik:v3
    volumes: [/var/run/docker.sock:/var/run/docker.sock]
  app:
    image: ghcr.io/example/notes:2.1
    read_only: true
    user: "1000:1000"
    ports:
      - {target: 3000, published: "3000", host_ip: 127.0.0.1}
      - {target: 8125, protocol: udp}
    labels:
      traefik.http.routers.notes.rule: Host(`notes.example.org`)
    env_file:
      - {path: local.env, required: false}
    environment:
      MONGO_URL: mongodb://root:hush-mongo@documents/notes
      RENDER_URL: http://pdf:9000/render
    volumes:
      - {type: volume, source: uploads, target: /srv/uploads}
      - {type: bind, source: ./notes.ini, target: /etc/notes.ini, read_only: true}
      - {type: tmpfs, target: /cache}
    secrets:
      - {source: session, target: session.key}
    deploy:
      replicas: 2
      resources:
        limits: {cpus: "0.5", memory: 256M}
        reservations: {memory: 64M}
  pdf:
    image: ghcr.io/example/pdf:1
    shm_size: 1g
  mongo:
    image: mongo:7
    networks:
      default: {aliases: [documents]}
volumes:
  uploads:
secrets:
  session: {file: ./session.txt}
