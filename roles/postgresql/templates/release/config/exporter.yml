---
tls_server_config:
  cert_file: /live/tls/tls.crt
  key_file: /live/tls/private/tls.key
