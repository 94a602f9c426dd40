---
# Runs the API and the workers of inventories/prod on a Kubernetes cluster, which scales them. The stores stay on the
# hosts. The cluster needs metrics-server and KEDA: docs/guides/kubernetes.md.
#   cp inventories/kubernetes.yml inventories/prod/group_vars/all/
# Replace each change-me in the copy, and run site.yml. To move them back, remove the copy and run site.yml.
platform_kubernetes:
  prod:
    # A context of kubectl. For the first deployment it needs an administrator's rights.
    context: change-me
    namespace: nova-corrente-prod
    # Two or more nodes, or a DNS name for all of them. The edge sends the API's requests there.
    addresses: [change-me]
    # From where the pods and KEDA connect to the hosts: the nodes' network, and on EKS and GKE also that of the pods.
    networks: [change-me]

# The limits of a pod.
api_memory_mib: 2048
api_cpus: 2.0
api_kubernetes:
  cluster: prod
  request_memory_mib: 512
  request_cpus: 0.5
  # For the liveness and readiness probes. A new pod has to answer /ready first.
  health: /health
  # A pod is added when they use more than this share of request_cpus on average.
  autoscale: {min: 3, max: 12, cpu_percent: 70}
  # To put a load balancer between the edge and the nodes:
  # service: LoadBalancer
  # address: 192.0.2.60

worker_kubernetes:
  cluster: prod
  request_memory_mib: 512
  request_cpus: 0.5
  # One worker for every two runs that wait.
  autoscale: {min: 2, max: 8, queue: {name: "rq:queue:pipeline", per_replica: 2}}

# The platform's Prometheus does not read the metrics of pods, so it cannot raise the alert PipelineFailed.
# With this, the worker reports a failed run itself. Keep the URL in the vault.
# platform_alert_webhook_url: "{{ vault_pipeline_webhook_url }}"
