# The file of a Dkron 4 server. This program reads its entries and its key, but runs no jobs, so it cannot replace the
# server. The log lists the options that have no effect here.
server: true
bootstrap-expect: 3
node-name: dkron-1
bind-addr: "{{ GetPrivateIP }}:8946"
http-addr: ":8080"
data-dir: /var/lib/dkron
datacenter: dc1
region: global
log-level: info
tags:
  dc: east
encrypt: MDEyMzQ1Njc4OWFiY2RlZg==
retry-join:
  - 10.0.0.1
  - 10.0.0.2
  - 10.0.0.3
retry-interval: 30s
rpc-port: 6868
raft-multiplier: 1
serf-reconnect-timeout: 24h
enable-prometheus: true
disable-usage-stats: true
mail-host: mail.internal.example
mail-port: 25
mail-username: dkron
mail-from: cron@internal.example
mail-subject-prefix: "[Dkron]"
webhook-endpoint: https://hooks.internal.example/dkron
webhook-payload: '{"text": "{{.JobName}} finished"}'
webhook-headers:
  - Content-Type:application/json
