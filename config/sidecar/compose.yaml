# Three Dkron servers without a join setting, each with a sidecar: docker compose -f config/sidecar/compose.yaml up
name: dkron-sidecar

x-dkron: &dkron
  image: dkron/dkron
  command: [agent, --server, --bootstrap-expect=3]

# A sidecar shares the network of its Dkron, so it finds port 8946 there and can look up the names of the services.
x-sidecar: &sidecar
  build: ../..
  environment:
    DKRON_MEMBERSHIP: sidecar
    DKRON_RETRY_JOIN: one,two,three
    DKRON_REJOIN_INTERVAL: 1m

# Docker gives a container a new network when it restarts, so its sidecar must restart too.
services:
  one:
    <<: *dkron
    hostname: one
    ports: ["127.0.0.1:8080:8080"]
  one-sidecar:
    <<: *sidecar
    network_mode: service:one
    depends_on: { one: { condition: service_started, restart: true } }
  two:
    <<: *dkron
    hostname: two
  two-sidecar:
    <<: *sidecar
    network_mode: service:two
    depends_on: { two: { condition: service_started, restart: true } }
  three:
    <<: *dkron
    hostname: three
  three-sidecar:
    <<: *sidecar
    network_mode: service:three
    depends_on: { three: { condition: service_started, restart: true } }
