---
__docker_packages_distribution: [docker.io, docker-buildx, docker-cli, docker-compose, iptables]
