---
__docker_packages_distribution: [docker.io, docker-compose-v2, iptables]
