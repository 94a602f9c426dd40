---
security_fixes:
  - "``--diff`` showed the TLS keys of the log store and its shippers, and Prometheus' password in Grafana's data source. If you have kept such output,
    rotate the CA and that password."
