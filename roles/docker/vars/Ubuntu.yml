---
__docker_packages_distribution: [docker.io, docker-buildx, docker-compose-v2, iptables]
