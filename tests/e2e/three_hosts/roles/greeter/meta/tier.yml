---
title: the greeter
kind: application
members: {minimum: 2}
images: [haproxy]
memory_mib: 64
ports:
  - {port: 8700, purpose: greetings, from: [self, ops, operations, prometheus], tls: true, monitored: true}
certificate: {usages: [serverAuth]}
