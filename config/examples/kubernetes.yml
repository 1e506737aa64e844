# Joins all pods of a headless service, whose name resolves to their addresses. config/kubernetes/dkron.yml contains
# such a service, and pods that need no configuration file.
retry-join:
  - dkron-join.default.svc.cluster.local
retry-interval: 5s
log-format: json
