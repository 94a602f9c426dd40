---
__docker_packages_distribution: [docker.io, docker-cli, docker-compose, iptables]
